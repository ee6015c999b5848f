/**
 * Checksums and compression for simulated nodes. The portable implementations give identical runs on every platform,
 * including browsers.
 */

import { crc32c } from '../../compression/crc32c.ts'
import { compressPortably, decompressPortably } from '../../compression/portable-codecs.ts'
import type { Codecs } from '../../world/codecs.ts'

/** Stateless, and shared by all nodes. */
export const simCodecs: Codecs = {
  crc32c,
  compress: compressPortably,
  decompress: (codec, bytes, outputLimit) => decompressPortably(codec, bytes, outputLimit),
}
