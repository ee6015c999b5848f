/**
 * Kafka's compression codecs in AssemblyScript. `README.md` has their contract.
 *
 * A decoder reads `[start, end)`, writes from `to` up to `toMax`, and returns the end of its output, `DECLINED`, `FULL`
 * or `PAUSED`.
 * An encoder reads `[start, end)`, writes from `to` on, and returns the end of its output.
 */

export { decodeLz4, decodeSnappy, decodeZstd, inflate, tablesEnd } from './decoders'
export { lz4 as encodeLz4 } from './encode/lz4'
export { snappy as encodeSnappy } from './encode/snappy'
export { zstd as encodeZstd } from './encode/zstd'
