/**
 * How copied records are compressed. A record may fit `max.message.bytes` at the source only because its producer compressed
 * it, or only because it did not. If the target refuses a record as too large, the mirror therefore tries the other encodings.
 */

import type { Encoding } from '../../client/options.ts'
import type { Compression } from '../../protocol/record-batch.ts'

/** gzip comes first because every client can read it. zstd also finds repetitions that are far apart. */
const FALLBACKS: readonly Encoding[] = [
  { compression: 'gzip', compressionLevel: 9 },
  { compression: 'zstd', compressionLevel: 19 },
  { compression: 'none' },
]

/** The encoding of one partition. A fallback is used only for rounds with a record as large as one that was refused. */
export class EncodingChoice {
  readonly #all: readonly Encoding[]
  #index = 0
  #refusedBytesMin = Infinity

  /** It starts with the configured compression. */
  constructor(compression: Compression) {
    this.#all = [{ compression }, ...FALLBACKS.filter((each) => compression !== 'none' || each.compression !== 'none')]
  }

  /** The encoding for a round whose largest record has this size. */
  forRound(recordBytesMax: number): Encoding {
    return this.#all[recordBytesMax >= this.#refusedBytesMin ? this.#index : 0]!
  }

  /** Moves on after the target refused a record as too large. Returns undefined, and starts over, if no encoding is left. */
  afterRefusal(used: Encoding, recordBytes: number): Compression | undefined {
    this.#refusedBytesMin = Math.min(this.#refusedBytesMin, recordBytes)
    this.#index = (this.#all.indexOf(used) + 1) % this.#all.length
    return this.#index === 0 ? undefined : this.#all[this.#index]!.compression
  }
}
