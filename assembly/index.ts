/**
 * Kafka's compression codecs in AssemblyScript. `README.md` has their contract.
 *
 * A decoder reads `[start, end)`, writes from `to` up to `toMax`, and returns the end of its output, `DECLINED` or `FULL`.
 * An encoder reads `[start, end)`, writes from `to` on, and returns the end of its output.
 */

export { inflate } from './decode/inflate'
export { lz4 as decodeLz4 } from './decode/lz4'
export { snappy as decodeSnappy } from './decode/snappy'
export { zstd as decodeZstd } from './decode/zstd'
export { lz4 as encodeLz4 } from './encode/lz4'
export { snappy as encodeSnappy } from './encode/snappy'
export { zstd as encodeZstd } from './encode/zstd'

/** The caller owns the memory from here on. */
export function tablesEnd(): usize {
  return __heap_base
}
