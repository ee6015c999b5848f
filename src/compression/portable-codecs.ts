/**
 * Portable compression. Its output is the same in every JavaScript engine, so a simulated run has the same hash
 * everywhere.
 *
 * The compressors are simple and have one level. The decompressors read the output of the formats' reference libraries.
 */

import { caught } from '../world/caught.ts'
import { type CompressionCodec, CompressionError, type Decompressed } from '../world/codecs.ts'
import { finished, type Steps } from '../world/steps.ts'
import { compressGzip, decompressGzip } from './gzip.ts'
import { compressLz4, decompressLz4 } from './lz4-frame.ts'
import { Output } from './output.ts'
import { compressXerial, decompressXerial } from './xerial.ts'
import { compressZstd } from './zstd-encoder.ts'
import { decompressZstd } from './zstd-frame.ts'

const compressors = Object.freeze({
  gzip: compressGzip,
  snappy: compressXerial,
  lz4: compressLz4,
  zstd: compressZstd,
})

const decompressors = Object.freeze({
  gzip: decompressGzip,
  snappy: decompressXerial,
  lz4: decompressLz4,
  zstd: decompressZstd,
})

/** See `Codecs.compress`. */
export function compressPortably(codec: CompressionCodec, bytes: Uint8Array): Uint8Array {
  return compressors[codec](bytes)
}

/** See `Codecs.decompress`. */
export function decompressPortably(
  codec: CompressionCodec,
  bytes: Uint8Array,
  outputLimit: number,
): Uint8Array | CompressionError {
  const output = new Output(outputLimit, bytes.length * 3)
  return caught(CompressionError, () => finished(decompressors[codec](bytes, output))) ?? output.finish()
}

/** See `Workspace.decompress`. It writes to `room` as long as that is large enough. */
export function* decompressInSteps(
  codec: CompressionCodec,
  bytes: Uint8Array,
  outputLimit: number,
  room?: Uint8Array,
): Steps<Decompressed | CompressionError> {
  const output = new Output(outputLimit, room ?? bytes.length * 3)
  try {
    yield* decompressors[codec](bytes, output)
  } catch (error) {
    if (error instanceof CompressionError) return error
    throw error
  }
  return { bytes: output.bytes.subarray(0, output.length), flaw: output.flaw, isUnusual: output.isUnusual }
}
