/**
 * Work that a node may hand to other threads. It is only an optimisation: a world may decline any of it, and the caller
 * then does it with `Codecs`, with the same result.
 */

import type { CompressionCodec } from './codecs.ts'

/** The input of one decompression. */
export interface Compressed {
  readonly codec: CompressionCodec
  readonly bytes: Uint8Array
}

/** The most that one call decompresses, over all its inputs. */
export const BACKGROUND_OUTPUT_BYTES_MAX = 16 * 1024 * 1024

/** The other threads of a node. */
export interface Background {
  /**
   * Starts to decompress the inputs, which are borrowed until `done`. Returns false if it declines, and then never calls
   * `done`. Calls may complete in any order.
   *
   * `outputs[i]` belongs to `inputs[i]`, and is borrowed until `done` returns. It is undefined if that input is invalid,
   * or was left to the caller for any other reason.
   */
  decompress(inputs: readonly Compressed[], done: (outputs: readonly (Uint8Array | undefined)[]) => void): boolean
}
