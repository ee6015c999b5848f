/**
 * How copied records are compressed. A record may fit `max.message.bytes` at the source only because its producer compressed
 * it, or only because it did not. If the target refuses a record as too large, the mirror therefore tries the other encodings.
 */

import type { Producer } from '../../client/producer.ts'
import type { Compression } from '../../protocol/record-batch.ts'
import type { MirrorContext } from './context.ts'

interface Encoding {
  readonly compression: Compression
  readonly compressionLevel?: number
}

/** gzip comes first because every client can read it. zstd also finds repetitions that are far apart. */
const FALLBACKS: readonly Encoding[] = [
  { compression: 'gzip', compressionLevel: 9 },
  { compression: 'zstd', compressionLevel: 19 },
  { compression: 'none' },
]
/** Above the largest batch that the source's client can decompress, so that only the target refuses a record for its size. */
const REQUEST_BYTES_MAX = 134_217_728

/** The configured encoding and its fallbacks, each with a producer that is created on first use. */
export class Encodings {
  readonly #context: MirrorContext
  readonly #all: readonly Encoding[]
  readonly #producers = new Map<Encoding, Producer>()

  constructor(context: MirrorContext) {
    const { compression } = context.settings
    this.#context = context
    this.#all = [{ compression }, ...FALLBACKS.filter((each) => compression !== 'none' || each.compression !== 'none')]
  }

  /** The choice for a new partition, which starts with the configured encoding. */
  newChoice(): EncodingChoice {
    return new EncodingChoice(this.#all)
  }

  producerFor(encoding: Encoding): Producer {
    const { target, settings } = this.#context
    const producer =
      this.#producers.get(encoding) ??
      target.producer({
        ...encoding,
        batchBytes: settings.batchBytes,
        deliveryTimeoutMs: settings.deliveryTimeoutMs,
        failsInOrder: true,
        maxRequestBytes: REQUEST_BYTES_MAX,
        bufferBytes: Number.MAX_SAFE_INTEGER,
      })
    this.#producers.set(encoding, producer)
    return producer
  }

  /** Sends what is buffered without waiting for more. */
  flush(): void {
    for (const producer of this.#producers.values()) void producer.flush()
  }
}

/** The encoding of one partition. A fallback is used only for rounds with a record as large as one that was refused. */
export class EncodingChoice {
  readonly #all: readonly Encoding[]
  #index = 0
  #refusedBytesMin = Infinity

  constructor(all: readonly Encoding[]) {
    this.#all = all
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
