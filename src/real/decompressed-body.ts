/** Undoes the `Content-Encoding` of an HTTP body. */

import { brotliDecompressSync, unzipSync } from 'node:zlib'
import { unlessFailed } from '../world/caught.ts'

/** Returns undefined if the encoding is unknown, the bytes are damaged, or they would grow beyond `bytesMax`. */
export function decompressedBody(
  bytes: Uint8Array,
  encoding: string | undefined,
  bytesMax: number,
): Uint8Array | undefined {
  if (bytes.length === 0 || /^(identity|utf-?8|aws-chunked|)$/i.test(encoding ?? '')) return bytes
  return unlessFailed(() =>
    (encoding === 'br' ? brotliDecompressSync : unzipSync)(bytes, { maxOutputLength: bytesMax }),
  )
}
