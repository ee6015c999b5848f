/**
 * `simCodecs` with a cache for decompression.
 *
 * The broker and every consumer decompress the same bytes of a produced batch. A cache hit requires all bytes to be
 * equal, not only the checksum. Failures are not cached.
 */

import { areSameBytes } from '../../protocol/bytes.ts'
import { type Codecs, type CompressionCodec, CompressionError } from '../../world/codecs.ts'
import { simCodecs } from './sim-codecs.ts'

interface Decoded {
  readonly codec: CompressionCodec
  /** Both arrays are private copies. */
  readonly compressed: Uint8Array
  readonly bytes: Uint8Array
}

/** The size of the cache. In most runs, fewer batches are in flight at any time. */
const CACHED_MAX = 128

/** Creates codecs with an empty cache. Each simulation has its own. */
export function cachingCodecs(): Codecs {
  const cache = new Map<number, Decoded>()
  return {
    ...simCodecs,
    decompress(codec, bytes, outputLimit) {
      const key = simCodecs.crc32c(bytes, 0, bytes.length)
      const known = cache.get(key)
      if (known?.codec === codec && known.bytes.length <= outputLimit && areSameBytes(known.compressed, bytes)) {
        return known.bytes.slice()
      }
      const decoded = simCodecs.decompress(codec, bytes, outputLimit)
      if (decoded instanceof CompressionError) return decoded
      if (cache.size >= CACHED_MAX) cache.clear()
      cache.set(key, { codec, compressed: bytes.slice(), bytes: decoded.slice() })
      return decoded
    },
  }
}
