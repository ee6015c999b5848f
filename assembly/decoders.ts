/** The decoders alone, which is what a decompression thread runs. `index.ts` describes their parameters. */

export { inflate } from './decode/inflate'
export { lz4 as decodeLz4 } from './decode/lz4'
export { snappy as decodeSnappy } from './decode/snappy'
export { zstd as decodeZstd } from './decode/zstd'

/** The caller owns the memory from here on. */
export function tablesEnd(): usize {
  return __heap_base
}
