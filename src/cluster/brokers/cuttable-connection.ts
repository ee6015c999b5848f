/**
 * A connection between two brokers over a link that can be cut and healed.
 *
 * A cut link passes nothing, as if every packet were lost. Outgoing data is buffered here, incoming data stays in the
 * kernel, neither side sees the other close, and a new connection is delayed. After healing, everything continues in
 * order. If this side has reset the connection meanwhile, the peer learns that only then.
 */

import type { Clock } from '../../world/clock.ts'
import type { Address, Connection, ConnectionOwner, Network, NetworkError } from '../../world/network.ts'
import type { TlsOptions } from '../../world/tls.ts'

export interface CuttableConnectionOptions {
  readonly network: Network
  readonly clock: Clock
  readonly address: Address
  readonly owner: ConnectionOwner
  readonly tls?: TlsOptions | undefined
  readonly isCut: boolean
  /** Called when the connection has ended. */
  readonly onOver: () => void
}

/** Wraps a connection, and holds back both directions while its link is cut. */
export class CuttableConnection implements Connection, ConnectionOwner {
  readonly remote: Address
  readonly #options: CuttableConnectionOptions
  /** Undefined if the link has been cut since the connection was requested. */
  #connection: Connection | undefined
  /** Whether events and data are buffered, because the link is cut or the buffers have not been drained yet. */
  #isHeld: boolean
  #isCut: boolean
  #isPaused = false
  /** Whether this side has reset the connection. Its owner then gets `closed` and no other event. */
  #isGivenUp = false
  /** The data that this side has sent and the events for its owner since the link was cut, each in order. */
  #sent: (readonly Uint8Array[])[] = []
  #isEnded = false
  #unheard: (() => void)[] = []

  constructor(options: CuttableConnectionOptions) {
    this.#options = options
    this.remote = options.address
    this.#isCut = options.isCut
    this.#isHeld = options.isCut
    if (!this.#isCut) this.#connect()
  }

  cut(): void {
    this.#isCut = true
    this.#isHeld = true
    this.#connection?.pause()
  }

  heal(): void {
    if (!this.#isCut) return
    this.#isCut = false
    if (this.#isGivenUp) {
      this.#connection?.reset()
      return this.#options.onOver()
    }
    if (this.#connection === undefined) this.#connect()
    this.#catchUp()
  }

  get unsentBytes(): number {
    if (this.#isGivenUp) return 0
    const kept = this.#sent.flat().reduce((sum, { length }) => sum + length, 0)
    return kept + (this.#connection?.unsentBytes ?? 0)
  }

  send(parts: readonly Uint8Array[]): boolean {
    if (!this.#isHeld) return this.#connection!.send(parts)
    // The sender now waits for `writable`, which bounds the buffer.
    if (!this.#isEnded && !this.#isGivenUp) this.#sent.push(parts)
    return false
  }

  pause(): void {
    this.#isPaused = true
    this.#connection?.pause()
  }

  resume(): void {
    this.#isPaused = false
    if (!this.#isHeld) this.#connection!.resume()
  }

  end(): void {
    if (this.#isHeld) this.#isEnded = true
    else this.#connection!.end()
  }

  reset(): void {
    if (!this.#isHeld) return this.#connection!.reset()
    if (this.#isGivenUp) return
    this.#isGivenUp = true
    this.#sent = []
    this.#unheard = []
    this.#options.clock.setTimer(0, () => this.#options.owner.closed(undefined))
    if (this.#isCut) return
    this.#connection?.reset()
    this.#options.onOver()
  }

  /** This is never held back: the handshake completed before the link was cut. */
  connected(): void {
    if (!this.#isGivenUp) this.#options.owner.connected()
  }

  receiveBuffer(): Uint8Array {
    // After a reset, data that is still in flight is discarded.
    return this.#isGivenUp ? new Uint8Array(1) : this.#options.owner.receiveBuffer()
  }

  received(count: number): void {
    this.#hear(() => this.#options.owner.received(count))
  }

  writable(): void {
    this.#hear(() => this.#options.owner.writable())
  }

  ended(): void {
    this.#hear(() => this.#options.owner.ended())
  }

  closed(error: NetworkError | undefined): void {
    this.#hear(() => {
      this.#options.onOver()
      this.#options.owner.closed(error)
    })
  }

  #connect(): void {
    const { network, address, tls } = this.#options
    this.#connection = network.connect(address, this, tls)
  }

  #hear(what: () => void): void {
    if (this.#isGivenUp) return
    if (this.#isHeld) this.#unheard.push(what)
    else what()
  }

  /** Delivers the buffered events to the owner, each in its own turn, and then sends the buffered data. */
  #catchUp(): void {
    this.#options.clock.setTimer(0, () => {
      if (this.#isCut || this.#isGivenUp || !this.#isHeld) return
      const hear = this.#unheard.shift()
      if (hear === undefined) return this.#goOn()
      hear()
      this.#catchUp()
    })
  }

  #goOn(): void {
    const connection = this.#connection!
    const parts = this.#sent.splice(0).flat()
    this.#isHeld = false
    const canSendMore = parts.length > 0 && connection.send(parts)
    if (this.#isEnded) connection.end()
    if (!this.#isPaused) connection.resume()
    // The sender of the buffered data is waiting for `writable`.
    if (canSendMore) this.#tellWhenWritable()
  }

  #tellWhenWritable(): void {
    this.#options.clock.setTimer(0, () => {
      if (this.#connection!.unsentBytes > 0) this.#tellWhenWritable()
      else this.writable()
    })
  }
}
