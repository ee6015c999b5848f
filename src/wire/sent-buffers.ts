/**
 * Tracks the pooled buffers that a connection is sending, and returns each to its pool once the operating system has
 * taken its bytes. This is checked only when the connection has an event. An idle connection therefore keeps its last
 * buffers, at most as much as it accepts without back-pressure.
 */

import type { BufferPool } from '../world/buffer-pool.ts'
import type { Connection } from '../world/network.ts'

/**
 * Smaller parts are never pooled, because the encoder copies small fields (`protocol/writer.ts`). Reading the `buffer`
 * of such a small array would also move it out of the JavaScript heap.
 */
const POOLED_PART_BYTES_MIN = 512

interface SentBuffer {
  readonly bytes: Uint8Array
  /** The position of its end in the connection's byte stream. */
  readonly end: number
}

/** The buffers in flight on one connection. */
export class SentBuffers {
  readonly #connection: Connection
  readonly #buffers: BufferPool
  readonly #pending: SentBuffer[] = []
  #sentBytes = 0

  constructor(connection: Connection, buffers: BufferPool) {
    this.#connection = connection
    this.#buffers = buffers
  }

  /** Must be called with all parts, just before they are passed to the connection. */
  add(parts: readonly Uint8Array[]): void {
    for (const bytes of parts) {
      this.#sentBytes += bytes.length
      if (bytes.length >= POOLED_PART_BYTES_MIN && this.#buffers.isLent(bytes))
        this.#pending.push({ bytes, end: this.#sentBytes })
    }
  }

  /** Returns the buffers that have been sent. Do not call it after a close, because dropped buffers may still be in use. */
  reclaim(): void {
    if (this.#pending.length === 0) return
    const takenEnd = this.#sentBytes - this.#connection.unsentBytes
    while (this.#pending.length > 0 && this.#pending[0]!.end <= takenEnd)
      this.#buffers.give(this.#pending.shift()!.bytes)
  }
}
