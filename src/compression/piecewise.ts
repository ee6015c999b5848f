/**
 * Compresses long input piece by piece, and joins the pieces to one stream, because not every client reads several.
 *
 * That works for encoders whose blocks do not depend on earlier ones: those of this module and of `assembly`.
 */

import type { CompressionCodec } from '../world/codecs.ts'
import type { Steps } from '../world/steps.ts'

type Codec = Exclude<CompressionCodec, 'gzip'>

/** A multiple of each codec's block size, and within the window of `ZSTD_HEADER`. */
export const PIECE_BYTES = 1024 * 1024

const XERIAL_HEADER_BYTES = 16
const LZ4_HEADER_BYTES = 7
const LZ4_END_BYTES = 4
/** The magic, a content size of four bytes that follows, and a window of 2 MiB. */
const ZSTD_HEADER = Object.freeze([0x28, 0xb5, 0x2f, 0xfd, 0x80, 0x58])
const ZSTD_SIZE_BYTES = 4

/** Returns undefined if the result would exceed `outputLimit`. `compress` may reuse its output. */
export function* compressPiecewise(
  codec: Codec,
  bytes: Uint8Array,
  outputLimit: number,
  compress: (piece: Uint8Array) => Uint8Array,
): Steps<Uint8Array | undefined> {
  const parts: Uint8Array[] = codec === 'zstd' ? [zstdHeader(bytes.length)] : []
  let length = parts[0]?.length ?? 0
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    const stream = new Uint8Array(compress(bytes.subarray(at, at + PIECE_BYTES)))
    const part = partOf(codec, stream, at === 0, at + PIECE_BYTES >= bytes.length)
    parts.push(part)
    length += part.length
    if (length > outputLimit) return undefined
    yield
  }
  const joined = new Uint8Array(length)
  let to = 0
  for (const part of parts) {
    joined.set(part, to)
    to += part.length
    yield
  }
  return joined
}

function partOf(codec: Codec, stream: Uint8Array, isFirst: boolean, isLast: boolean): Uint8Array {
  if (codec === 'snappy') return stream.subarray(isFirst ? 0 : XERIAL_HEADER_BYTES)
  if (codec === 'lz4') return stream.subarray(isFirst ? 0 : LZ4_HEADER_BYTES, isLast ? stream.length : -LZ4_END_BYTES)
  const blocks = stream.subarray(ZSTD_HEADER.length + (stream[4] === 0 ? 0 : ZSTD_SIZE_BYTES))
  if (!isLast) blocks[lastZstdBlock(blocks)]! &= ~1
  return blocks
}

function zstdHeader(contentBytes: number): Uint8Array {
  return Uint8Array.of(...ZSTD_HEADER, contentBytes, contentBytes >>> 8, contentBytes >>> 16, contentBytes >>> 24)
}

/** The position of its header. Neither encoder writes a block of one repeated byte. */
function lastZstdBlock(blocks: Uint8Array): number {
  let at = 0
  while ((blocks[at]! & 1) === 0) at += 3 + ((blocks[at]! | (blocks[at + 1]! << 8) | (blocks[at + 2]! << 16)) >>> 3)
  return at
}
