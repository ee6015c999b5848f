/**
 * Portable compression. Its output is the same in every JavaScript engine, so a simulated run has the same hash
 * everywhere.
 *
 * The compressors are simple and have one level. The decompressors read the output of the formats' reference libraries.
 */

import { caught } from '../world/caught.ts'
import { type CompressionCodec, CompressionError } from '../world/codecs.ts'
import { compressGzip, decompressGzip } from './gzip.ts'
import { compressLz4, decompressLz4 } from './lz4-frame.ts'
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
  return caught(CompressionError, () => decompressors[codec](bytes, outputLimit))
}
