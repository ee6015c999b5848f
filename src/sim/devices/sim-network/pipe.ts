/**
 * One direction of a connection. Like TCP, it delivers bytes in order and without gaps. Faults can delay them, block
 * them permanently, or break the connection.
 *
 * States: unattached (the attempt has no response yet) → attached (`attach`: both endpoints exist) → open (`open`: data
 * may be sent) → ended (`endSent`) or broken (`breakOff`: the last segment is a reset). Bytes are first unsent, then in
 * flight (limited by the receive window), then in the receiver's buffer.
 *
 * Arrival times never decrease, so segments behind a slow one arrive together with it. A hold (a stall, a partition, or
 * a host without power) blocks arrivals separately, and can be lifted early.
 *
 * Source: RFC 9293, for a kernel's response to segments of an unknown connection.
 */

import { assert } from '../../../world/assert.ts'
import { EventKind } from '../../loop/event-kinds.ts'
import { NEVER } from '../../loop/event-loop.ts'
import { nobody, type ScheduledEvent } from '../../loop/event-queue.ts'
import { Alarm } from './alarm.ts'
import type { Flow, SegmentVerdict } from './network-faults.ts'
import { PipeBuffer } from './pipe-buffer.ts'
import { PipeDraws } from './pipe-draws.ts'
import type { PipeIdentity } from './pipe-identity.ts'
import { SegmentKind } from './segment-queue.ts'
import { SendTimeout } from './send-timeout.ts'
import type { PipeEnd, Wire } from './wire.ts'

export class Pipe implements Flow {
  readonly from: number
  readonly to: number
  readonly connection: number
  readonly byOpener: boolean
  readonly port: number
  sentBytes = 0
  deliveredBytes = 0
  /** True once the FIN has been sent. */
  endSent = false

  sender!: PipeEnd
  /** Set before `attach`. */
  receiver!: PipeEnd
  opposite!: Pipe

  readonly #wire: Wire
  readonly #draws: PipeDraws
  readonly #buffer = new PipeBuffer()
  readonly #segments = this.#buffer.segments
  readonly #sendTimeout: SendTimeout
  readonly #alarm: Alarm
  #attached = false
  #open = false
  #broken = false
  /** A fault reset the connection before it was established. */
  #resetPending = false
  #endQueued = false
  #delayUs = 0
  #heldUntilUs = 0
  #resetAfterBytes = NEVER
  /** A part of the stream is lost, so nothing may follow it. */
  #isTorn = false
  #window: ScheduledEvent | undefined = undefined

  constructor(wire: Wire, identity: PipeIdentity) {
    this.#wire = wire
    this.from = identity.from
    this.to = identity.to
    this.connection = identity.connection
    this.byOpener = identity.byOpener
    this.port = identity.port
    this.#draws = new PipeDraws(wire, identity)
    this.#sendTimeout = new SendTimeout(wire, this)
    this.#alarm = new Alarm(wire.loop, () => this.#arrive())
  }

  /** Bytes that have not been sent yet. */
  get unsentBytes(): number {
    return this.#buffer.unsentBytes
  }

  /** Nothing arrives before this time, which may be `NEVER`. */
  get heldUntilUs(): number {
    return this.#heldUntilUs
  }

  /** The departure time of the oldest unread segment. */
  get oldestDepartUs(): number | undefined {
    return this.#segments.length === 0 ? undefined : this.#segments.headDepartUs
  }

  /** Called when both endpoints exist. A reset can be sent from now on. */
  attach(): void {
    this.#attached = true
    this.hold(this.#wire.blockedUntilUs(this.from, this.to, this.port))
  }

  /** Sends the SYN-ACK that establishes the connection. */
  announce(): void {
    this.#push(SegmentKind.connected, 0, this.#wire.loop.nowUs)
    this.open()
  }

  /** Allows data to be sent. */
  open(): void {
    this.#open = true
    if (this.#resetPending) this.cut()
    this.pump()
  }

  /** Queues a copy of the parts. */
  send(parts: readonly Uint8Array[]): void {
    if (this.#broken || this.#isTorn) return
    let bytes = 0
    for (const part of parts) bytes += part.length
    if (bytes === 0) return
    const verdict = this.#wire.injector?.onSend?.(this, parts)
    this.#isTorn = verdict?.kind === 'torn'
    if (this.#isTorn) bytes = (bytes + 1) >> 1
    if (verdict !== undefined && !this.#apply(verdict, this.sentBytes + bytes)) return
    this.#buffer.take(this.#isTorn ? [Uint8Array.from(parts.flatMap((part) => [...part])).subarray(0, bytes)] : parts)
    this.sentBytes += bytes
    this.pump()
  }

  /** Queues a FIN after all queued bytes. */
  end(): void {
    this.#endQueued = true
    this.pump()
  }

  /** Sends as many bytes as the receive window allows. */
  pump(): void {
    if (!this.#open || this.#broken) return
    // A process that is blocked in a write sends its later bytes when the write completes.
    const departUs = this.#wire.loop.nowOf(this.sender.incarnation)
    while (this.unsentBytes > 0) {
      const free = this.#wire.profile.receiveWindowBytes - this.#buffer.inFlightBytes
      if (free <= 0) break
      const count = this.#draws.segmentBytes(Math.min(this.unsentBytes, free, this.#wire.profile.segmentBytesMax))
      const verdict = this.#wire.injector?.onSegment?.(this, count)
      if (verdict !== undefined && !this.#apply(verdict, this.sentBytes - this.unsentBytes + count)) return
      this.#push(SegmentKind.data, count, departUs)
    }
    if (this.unsentBytes === 0) {
      if (this.#endQueued && !this.endSent) {
        this.endSent = true
        this.#push(SegmentKind.end, 0, departUs)
      }
      this.sender.allSent()
    }
    this.arm()
  }

  /**
   * Sends a reset at `departUs`. Unsent bytes are lost, and a draw decides whether those in flight are lost too. Does
   * nothing if the pipe is already broken or not yet attached.
   */
  breakOff(departUs: number): void {
    if (this.#broken || !this.#attached) return
    this.dropUnsent()
    this.#broken = true
    if (this.#draws.resetLoses()) this.#buffer.clear()
    this.#push(SegmentKind.reset, 0, departUs)
    this.arm()
  }

  /** Resets both directions of the connection. */
  cut(): void {
    const { loop } = this.#wire
    loop.onDisturbance?.({ node: this.from, peer: this.to, resource: 'network', untilUs: loop.nowUs })
    this.breakOff(loop.nowUs)
    this.opposite.breakOff(loop.nowUs)
  }

  /** Discards the bytes that a dead process had not yet sent. */
  dropUnsent(): void {
    this.#buffer.dropUnsent(this.#wire.loop.nowUs)
    this.arm()
  }

  /** Discards all data, because the sender has timed out. */
  abandon(): void {
    this.#buffer.clear()
    this.arm()
  }

  /** Draws whether the kernel of a killed process sends a reset instead of a FIN. */
  killResets(): boolean {
    return this.#draws.killResets()
  }

  /** True if bytes have arrived that the receiving process has not read. */
  hasUnreadBytes(): boolean {
    return this.#heldUntilUs <= this.#wire.loop.nowUs && this.#segments.arrivedBytes(this.#wire.loop.nowUs) > 0
  }

  /** Blocks arrivals until the first retransmission after `untilUs`. */
  hold(untilUs: number): void {
    if (untilUs <= this.#wire.loop.nowUs) return
    const lifted = untilUs >= NEVER ? NEVER : untilUs + this.#draws.lagUs()
    if (lifted <= this.#heldUntilUs) return
    this.#heldUntilUs = lifted
    // A hold without an end is reported by its cause: a partition, or a host that is down.
    if (lifted < NEVER) this.#disturbed(lifted)
    this.#sendTimeout.watch()
    this.arm()
  }

  /** Lifts all holds and delays. Segments in flight arrive with the next retransmission. */
  release(): void {
    const nowUs = this.#wire.loop.nowUs
    const late = this.#segments.length > 0 && this.#buffer.lastArriveUs > nowUs + this.#wire.profile.retransmitLagMaxUs
    if (this.#heldUntilUs <= nowUs && !late) return
    this.#sendTimeout.cancel()
    this.#heldUntilUs = nowUs + this.#draws.lagUs()
    this.#disturbed(this.#heldUntilUs)
    this.#buffer.clampArrivals(this.#heldUntilUs)
    this.arm()
  }

  /** Schedules the next arrival, as an event of the receiver if it still exists. */
  arm(): void {
    if (this.#segments.length === 0) this.#alarm.set(NEVER, nobody)
    else this.#alarm.set(this.#nextArrivalUs(), this.receiver.gone ? nobody : this.receiver.incarnation)
  }

  #disturbed(untilUs: number): void {
    this.#wire.loop.onDisturbance?.({ node: this.from, peer: this.to, resource: 'network', untilUs })
  }

  #nextArrivalUs(): number {
    const arriveUs = this.#receiverWaits() ? (this.#segments.resetArriveUs ?? NEVER) : this.#segments.headArriveUs
    return Math.max(arriveUs, this.#heldUntilUs)
  }

  /** A paused receiver gets neither data nor a FIN, but it does get a reset. */
  #receiverWaits(): boolean {
    if (!this.receiver.paused || this.receiver.gone) return false
    return this.#segments.headKind === SegmentKind.data || this.#segments.headKind === SegmentKind.end
  }

  #push(kind: SegmentKind, count: number, departUs: number): void {
    const lateUs = this.#delayUs + (count > 0 && this.unsentBytes === count ? this.#draws.resendingUs() : 0)
    this.#buffer.launch(kind, count, departUs, departUs + this.#draws.latencyUs() + lateUs)
    if (lateUs > 0) this.#disturbed(this.#buffer.lastArriveUs)
    this.#delayUs = 0
    this.#sendTimeout.watch()
  }

  #arrive(): void {
    assert(this.#segments.length > 0, 'an arrival has a segment in flight')
    const { receiver } = this
    if (receiver.gone) {
      this.#bounce()
      return
    }
    const kind = this.#receiverWaits() ? SegmentKind.reset : this.#segments.headKind
    this.#wire.loop.hash.note(this.connection * 8 + kind * 2 + (this.byOpener ? 1 : 0))
    if (kind === SegmentKind.data) {
      this.#deliver(receiver)
    } else if (kind === SegmentKind.reset) {
      this.#buffer.clear()
      receiver.broken('RESET', 'the connection was reset')
    } else {
      this.#segments.shift()
      if (kind === SegmentKind.connected) receiver.established()
      else receiver.peerEnded()
    }
    this.arm()
  }

  #deliver(receiver: PipeEnd): void {
    const { loop } = this.#wire
    const buffer = receiver.buffer()
    if (buffer === undefined) return
    const count = this.#buffer.unload(buffer, loop.nowUs)
    this.deliveredBytes += count
    loop.hash.noteBytes(buffer, 0, count)
    this.#wire.injector?.onDelivered?.(this)
    if (this.unsentBytes > 0) this.#openWindow()
    receiver.received(count)
    // A sender that has been reset does not send the rest of a message that exceeded the window.
    const isCutShort = this.#resetAfterBytes < NEVER && this.sender.gone && this.#segments.length === 0
    if (isCutShort || this.deliveredBytes >= this.#resetAfterBytes) this.cut()
  }

  /** Notifies the sender, one latency later, that the window has room. */
  #openWindow(): void {
    this.#window ??= this.#wire.loop.schedule(this.#draws.latencyUs(), EventKind.network, nobody, () => {
      this.#window = undefined
      if (!this.sender.gone) this.pump()
    })
  }

  /** Handles a segment for an endpoint that is gone. Its kernel responds with a reset, unless the host is off. */
  #bounce(): void {
    if (!this.#wire.isUp(this.to)) {
      this.hold(NEVER)
      return
    }
    const needsReset = this.#segments.headKind === SegmentKind.data || this.#segments.headKind === SegmentKind.connected
    this.#buffer.clear()
    if (needsReset && !this.sender.gone) this.opposite.breakOff(this.#wire.loop.nowUs)
  }

  /** Returns false if the bytes are lost. `endByte` is the stream position just after them. */
  #apply(verdict: SegmentVerdict, endByte: number): boolean {
    if (verdict.kind === 'delay') {
      this.#delayUs += verdict.us
      if (verdict.resetsSender === true) {
        this.opposite.breakOff(this.#wire.loop.nowUs)
        this.#resetAfterBytes = Math.min(this.#resetAfterBytes, endByte)
      }
    } else if (verdict.kind === 'stall') {
      this.hold(verdict.untilUs)
    } else if (verdict.kind === 'resetAfter' || verdict.kind === 'torn') {
      this.#resetAfterBytes = Math.min(this.#resetAfterBytes, endByte)
    } else {
      this.#resetPending = !this.#attached
      this.cut()
      return false
    }
    return true
  }
}
