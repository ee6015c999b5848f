/**
 * A histogram of durations in whole microseconds, like HdrHistogram. Each power of two is divided into 128 buckets, so
 * any value is known to better than one percent, in a fixed amount of memory.
 */

import { assert } from '../../world/assert.ts'

/** Buckets per power of two. */
const SUB_BUCKETS = 128
const SUB_BUCKET_BITS = 7
/** Values go up to 2^36 µs, which is nineteen hours. Longer ones are clamped. */
const VALUE_BITS_MAX = 36
const VALUE_MAX = 2 ** VALUE_BITS_MAX - 1
const BUCKETS = (VALUE_BITS_MAX - SUB_BUCKET_BITS + 1) * SUB_BUCKETS
/** A percentile is reported only if at least this many samples lie above it. */
const SAMPLES_BEYOND_MIN = 10

/** A histogram as it is sent between processes: `[bucket, count]` for each bucket that is not empty. */
export interface HistogramData {
  readonly count: number
  readonly sumUs: number
  readonly maxUs: number
  readonly buckets: readonly (readonly [bucket: number, count: number])[]
}

/** The reported percentiles, in parts per ten thousand. */
const SHARES = [5_000, 7_500, 9_500, 9_900, 9_990, 9_999] as const
const NAMES = ['p50', 'p75', 'p95', 'p99', 'p99.9', 'p99.99'] as const

/** A percentile for which there are enough samples, in µs. */
export interface Percentile {
  readonly name: (typeof NAMES)[number]
  readonly us: number
}

/** Counts durations in buckets. */
export class Histogram {
  readonly #counts = new Float64Array(BUCKETS)
  #count = 0
  #sumUs = 0
  #maxUs = 0

  get count(): number {
    return this.#count
  }

  get maxUs(): number {
    return this.#maxUs
  }

  /** The exact mean of the recorded values in µs, or 0 if there are none. */
  get meanUs(): number {
    return this.#count === 0 ? 0 : this.#sumUs / this.#count
  }

  /** Adds a duration in whole microseconds. A negative one is a bug. */
  record(us: number): void {
    assert(us >= 0, 'a duration is not negative')
    const value = Math.min(us, VALUE_MAX)
    this.#counts[bucketOf(value)]! += 1
    this.#count++
    this.#sumUs += value
    if (value > this.#maxUs) this.#maxUs = value
  }

  /** Adds the samples of another histogram. */
  add(data: HistogramData): void {
    for (const [bucket, count] of data.buckets) this.#counts[bucket]! += count
    this.#count += data.count
    this.#sumUs += data.sumUs
    if (data.maxUs > this.#maxUs) this.#maxUs = data.maxUs
  }

  /** The value in µs that `share` ten-thousandths of the samples do not exceed, or 0 if there are no samples. */
  valueAt(share: number): number {
    const rank = Math.max(1, Math.ceil((this.#count * share) / 10_000))
    let seen = 0
    for (let bucket = 0; bucket < BUCKETS; bucket++) {
      seen += this.#counts[bucket]!
      if (seen >= rank) return Math.min(highestIn(bucket), this.#maxUs)
    }
    return 0
  }

  /** The usual percentiles that have at least ten samples above them. The others would be noise. */
  percentiles(): readonly Percentile[] {
    return SHARES.flatMap((share, index) =>
      this.#count * (10_000 - share) >= SAMPLES_BEYOND_MIN * 10_000
        ? [{ name: NAMES[index]!, us: this.valueAt(share) }]
        : [],
    )
  }

  /** The data that another process passes to `add`. */
  data(): HistogramData {
    const buckets = Array.from(this.#counts.entries()).filter(([, count]) => count > 0)
    return { count: this.#count, sumUs: this.#sumUs, maxUs: this.#maxUs, buckets }
  }
}

/** The share of the samples, in [0, 1], that are in the bucket of `us` or below it. */
export function shareUpTo({ buckets, count }: HistogramData, us: number): number {
  const last = bucketOf(us)
  return buckets.reduce((sum, [bucket, samples]) => sum + (bucket <= last ? samples : 0), 0) / count
}

/** Each value below 256 has its own bucket. Above that, the seven bits after the highest one select the bucket. */
function bucketOf(value: number): number {
  if (value < 2 * SUB_BUCKETS) return value
  const highestBit = Math.floor(Math.log2(value))
  const shift = 2 ** (highestBit - SUB_BUCKET_BITS)
  return (highestBit - SUB_BUCKET_BITS) * SUB_BUCKETS + Math.floor(value / shift)
}

function highestIn(bucket: number): number {
  if (bucket < 2 * SUB_BUCKETS) return bucket
  const power = Math.floor(bucket / SUB_BUCKETS) - 1
  return ((bucket % SUB_BUCKETS) + SUB_BUCKETS + 1) * 2 ** power - 1
}
