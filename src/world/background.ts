/**
 * Work that a node may hand to other threads. It is only an optimisation: a world may decline any of it, and the caller
 * then does it in its `Lanes`, with the same result.
 */

import type { Codecs, CompressionCodec } from './codecs.ts'
import { type OrdinaryRecords, scanOrdinaryRecords } from './ordinary-records.ts'
import type { Steps } from './steps.ts'

/** The input of one decompression. */
export interface Compressed {
  readonly codec: CompressionCodec
  /** What a batch's checksum covers: `headerBytes` of its header, and the compressed records. */
  readonly bytes: Uint8Array
  readonly headerBytes: number
  readonly recordCount: number
}

/** All that validation needs to know of a batch whose records are ordinary. It depends only on the input. */
export interface Findings extends OrdinaryRecords {
  readonly crc32c: number
  /** The size of the decompressed records. */
  readonly plainBytes: number
}

/** An input that decompresses to more than this has no findings. */
export const BACKGROUND_OUTPUT_BYTES_MAX = 16 * 1024 * 1024

/** Buffers that the other threads read without a copy. They are never garbage collected, so their user must close them. */
export interface SharedBuffers {
  /** Returns a buffer of exactly `bytes` bytes with arbitrary contents, or undefined. It never allocates, so any size is safe. */
  take(bytes: number): Uint8Array | undefined
  /** Whether this is an array that `take` has lent. */
  isLent(buffer: Uint8Array): boolean
  /** Returns the very array that `take` lent, and ignores any other. Only `decompress` may still be using a part of it. */
  give(buffer: Uint8Array): void
  /** Returns all buffers. No socket may still be reading into one. */
  close(): void
}

/** The other threads of a node. */
export interface Background {
  /** The least gzip input that is worth a task in this world. Default: the broker's settings decide. */
  readonly gzipBytesMin?: number
  /** If a world has this, it may decline all input that is not in such buffers. */
  openBuffers?(): SharedBuffers
  /**
   * Starts to decompress the inputs, which are borrowed until `done`. Returns false if it declines, and then never calls
   * `done`. Calls may complete in any order.
   *
   * `findings[i]` is what `findingsOf` returns for `inputs[i]`, or undefined if that input was left to the caller.
   */
  decompress(inputs: readonly Compressed[], done: (findings: readonly (Findings | undefined)[]) => void): boolean
}

/** The codecs that a thread needs. */
export interface Decoders extends Pick<Codecs, 'crc32c'> {
  /** Returns undefined if the stream is invalid, flawed, unusual or too large. It may decline any other. */
  decompress(codec: CompressionCodec, bytes: Uint8Array, outputLimit: number): Steps<Uint8Array | undefined>
}

/** The work for one input. Returns undefined unless it decompresses to ordinary records. */
export function* findingsOf(
  decoders: Decoders,
  { codec, bytes, headerBytes, recordCount }: Compressed,
): Steps<Findings | undefined> {
  const crc32c = decoders.crc32c(bytes, 0, bytes.length)
  const records = yield* decoders.decompress(codec, bytes.subarray(headerBytes), BACKGROUND_OUTPUT_BYTES_MAX)
  if (records === undefined) return undefined
  const found = yield* scanOrdinaryRecords(records, recordCount)
  return found && { crc32c, plainBytes: records.length, hasKeys: found.hasKeys, min: found.min, max: found.max }
}
