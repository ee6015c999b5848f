/**
 * Work that a node may hand to other threads. It is only an optimisation: a world may decline any of it, and the caller
 * then does it with `Codecs`, with the same result.
 */

import type { CompressionCodec } from './codecs.ts'
import type { TimestampDeltas } from './ordinary-records.ts'

/** The input of one decompression. */
export interface Compressed {
  readonly codec: CompressionCodec
  readonly bytes: Uint8Array
  /** What the caller will check next. A world may do that too, while the bytes are in its thread's cache. */
  readonly checks?: Checks
}

export interface Checks {
  /** The checksum covers this many bytes before the input, in the same buffer, and the input. */
  readonly headerBytes: number
  readonly recordCount: number
  readonly requiresKeys: boolean
}

/** The results of `Checks`. */
export interface Findings {
  readonly crc32c: number
  /** What `scanOrdinaryRecords` returns for the output. */
  readonly deltas: TimestampDeltas | undefined
}

/** The most that one call decompresses, over all its inputs. */
export const BACKGROUND_OUTPUT_BYTES_MAX = 16 * 1024 * 1024

/** Buffers that the other threads read without a copy. They are never garbage collected, so their user must close them. */
export interface SharedBuffers {
  /** Returns a buffer of exactly `bytes` bytes with arbitrary contents, or undefined. It never allocates, so any size is safe. */
  take(bytes: number): Uint8Array | undefined
  /** Returns the very array that `take` lent, and ignores any other. Only `decompress` may still be using a part of it. */
  give(buffer: Uint8Array): void
  /** Returns all buffers. No socket may still be reading into one. */
  close(): void
}

/** The other threads of a node. */
export interface Background {
  /** The least input that is worth a task in this world. Default: the broker's settings decide. */
  readonly inputBytesMin?: number
  /** If a world has this, it may decline all input that is not in such buffers. */
  openBuffers?(): SharedBuffers
  /**
   * Starts to decompress the inputs, which are borrowed until `done`. Returns false if it declines, and then never calls
   * `done`. Calls may complete in any order.
   *
   * `outputs[i]` belongs to `inputs[i]`, and is borrowed until `done` returns. It is undefined if that input is invalid,
   * or was left to the caller for any other reason. `findings[i]` may be missing even if there is an output.
   */
  decompress(
    inputs: readonly Compressed[],
    done: (outputs: readonly (Uint8Array | undefined)[], findings?: readonly (Findings | undefined)[]) => void,
  ): boolean
}
