/**
 * One side of a simulated connection, as its owner sees it.
 *
 * States: connecting → established (`established`; an accepted endpoint starts here) → gone. An endpoint is gone when
 * both sides have ended, either side resets, the attempt fails, or its process dies. It then accepts no data, and its
 * kernel responds to whatever still arrives. The owner's last callback is `closed`, unless its process has died.
 */

import { assert } from '../../../world/assert.ts'
import type { Address, Connection, ConnectionOwner, NetworkErrorCode } from '../../../world/network.ts'
import { NetworkError } from '../../../world/network.ts'
import { EventKind } from '../../loop/event-kinds.ts'
import type { ScheduledEvent } from '../../loop/event-queue.ts'
import type { Incarnation } from '../incarnation.ts'
import type { Pipe } from './pipe.ts'
import type { Wire } from './wire.ts'

export interface EndpointWire extends Wire {
  /** Removes an endpoint that is gone. */
  forget(endpoint: Endpoint): void
}

export class Endpoint implements Connection {
  readonly incarnation: Incarnation
  readonly remote: Address
  /** Receives the callbacks. For an accepted connection, it is undefined until the listener has returned an owner. */
  owner: ConnectionOwner | undefined
  out!: Pipe
  in!: Pipe
  /** The timeout of the connection attempt. */
  deadline: ScheduledEvent | undefined

  readonly #wire: EndpointWire
  #paused = false
  #gone = false
  #endCalled = false
  #peerEnded = false
  #wantsWritable = false

  constructor(wire: EndpointWire, incarnation: Incarnation, remote: Address, owner?: ConnectionOwner) {
    this.#wire = wire
    this.incarnation = incarnation
    this.remote = remote
    this.owner = owner
  }

  /** True once the connection has ended. `closed` is the only callback that may follow. */
  get gone(): boolean {
    return this.#gone
  }

  get paused(): boolean {
    return this.#paused
  }

  get unsentBytes(): number {
    return this.#gone ? 0 : this.out.unsentBytes
  }

  send(parts: readonly Uint8Array[]): boolean {
    if (this.#gone || this.#endCalled) return false
    this.out.send(parts)
    if (this.out.unsentBytes <= this.#wire.profile.sendBufferBytes) return true
    this.#wantsWritable = true
    return false
  }

  pause(): void {
    this.#paused = true
    if (!this.#gone) this.in.arm()
  }

  resume(): void {
    this.#paused = false
    if (!this.#gone) this.in.arm()
  }

  end(): void {
    if (this.#gone || this.#endCalled) return
    this.#endCalled = true
    this.out.end()
  }

  reset(): void {
    if (this.#gone) return
    this.out.breakOff(this.#wire.loop.nowOf(this.incarnation))
    this.#closeSoon(undefined)
  }

  /** Applies the death of the process. Its kernel sends a FIN or a reset, or nothing after a power loss. */
  die(how: 'kill' | 'powerLoss'): void {
    if (this.#gone) return
    this.#leave()
    this.out.dropUnsent()
    if (how === 'powerLoss') return
    // A kernel that discards unread bytes must send a reset (RFC 2525 §2.17).
    if (this.out.killResets() || this.in.hasUnreadBytes()) this.out.breakOff(this.#wire.loop.nowUs)
    else this.out.end()
  }

  /** Fails the connection attempt. */
  fail(code: NetworkErrorCode, message: string): void {
    if (!this.#gone) this.#closeSoon(new NetworkError(code, message))
  }

  /** The buffer for the next bytes, or undefined if the owner has paused or closed the connection. */
  buffer(): Uint8Array | undefined {
    // There is no owner if the listener threw.
    if (this.owner === undefined) this.reset()
    const buffer = this.owner?.receiveBuffer()
    assert(buffer === undefined || buffer.length > 0, 'a receive buffer has room for at least one byte')
    return this.#gone || this.#paused ? undefined : buffer
  }

  received(count: number): void {
    this.owner?.received(count)
  }

  established(): void {
    this.deadline?.cancel()
    this.owner?.connected()
    if (!this.#gone) this.out.open()
  }

  peerEnded(): void {
    this.#peerEnded = true
    this.owner?.ended()
    this.#closeIfBothEnded()
  }

  /** Closes the connection with an error. Must be called during an event of this endpoint's process. */
  broken(code: NetworkErrorCode, message: string): void {
    this.#leave()
    this.owner?.closed(new NetworkError(code, `${this.remote.host}:${this.remote.port}: ${message}`))
  }

  /** Called when all queued bytes have been sent. */
  allSent(): void {
    if (this.#gone) return
    if (this.#wantsWritable) {
      this.#wantsWritable = false
      this.#wire.loop.schedule(0, EventKind.writable, this.incarnation, () => {
        if (!this.#gone) this.owner?.writable()
      })
    }
    this.#closeIfBothEnded()
  }

  #closeIfBothEnded(): void {
    if (!this.#gone && this.#peerEnded && this.#endCalled && this.out.endSent) this.#closeSoon(undefined)
  }

  #closeSoon(error: NetworkError | undefined): void {
    this.#leave()
    this.#wire.loop.schedule(0, EventKind.closed, this.incarnation, () => this.owner?.closed(error))
  }

  #leave(): void {
    this.#gone = true
    this.deadline?.cancel()
    this.#wire.forget(this)
    this.in.arm()
  }
}
