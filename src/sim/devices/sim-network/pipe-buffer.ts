/**
 * The data in one direction of a connection: unsent bytes, and segments that are in flight or unread. One ring holds
 * the bytes of both, those of the segments first.
 */

import { ByteRing } from './byte-ring.ts'
import { type SegmentKind, SegmentQueue } from './segment-queue.ts'

export class PipeBuffer {
  readonly segments = new SegmentQueue()
  readonly #ring = new ByteRing()
  #inFlightBytes = 0
  /** When the last segment arrives. */
  lastArriveUs = 0

  /** Bytes that have not been sent yet. */
  get unsentBytes(): number {
    return this.#ring.length - this.#inFlightBytes
  }

  /** Bytes that are in flight, or have arrived and are unread. */
  get inFlightBytes(): number {
    return this.#inFlightBytes
  }

  /** Queues a copy of the parts as unsent bytes. */
  take(parts: readonly Uint8Array[]): void {
    for (const part of parts) this.#ring.write(part)
  }

  /** Sends `count` of the unsent bytes as a segment, which arrives no earlier than the previous one. */
  launch(kind: SegmentKind, count: number, departUs: number, arriveUs: number): void {
    this.lastArriveUs = Math.max(arriveUs, this.lastArriveUs)
    this.#inFlightBytes += count
    this.segments.push(kind, count, departUs, this.lastArriveUs)
  }

  /** Moves the bytes that have arrived by `nowUs` into the buffer, as far as they fit. Returns their count. */
  unload(buffer: Uint8Array, nowUs: number): number {
    const count = Math.min(buffer.length, this.segments.arrivedBytes(nowUs))
    this.#ring.read(buffer, count)
    this.segments.consume(count)
    this.#inFlightBytes -= count
    return count
  }

  /** Discards the unsent bytes and the segments that depart after `nowUs`. */
  dropUnsent(nowUs: number): void {
    this.#ring.dropLast(this.unsentBytes)
    const undeparted = this.segments.dropDepartingAfter(nowUs)
    this.#ring.dropLast(undeparted)
    this.#inFlightBytes -= undeparted
  }

  /** Makes all segments in flight arrive by `latestUs`. */
  clampArrivals(latestUs: number): void {
    this.lastArriveUs = Math.min(this.lastArriveUs, latestUs)
    this.segments.clampArrivals(latestUs)
  }

  /** Discards all data. */
  clear(): void {
    this.segments.clear()
    this.#ring.clear()
    this.#inFlightBytes = 0
    this.lastArriveUs = 0
  }
}
