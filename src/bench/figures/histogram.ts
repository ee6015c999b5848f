/** An HdrHistogram of durations in whole microseconds, accurate to 1 %, with their exact mean and maximum, which it would round. */

import hdr, { type JsHistogram } from 'hdr-histogram-js'
import { emptyHistogram } from './empty-histogram.ts'

/** Nineteen hours. Longer durations are clamped. */
export const DURATION_US_MAX = 2 ** 36 - 1
/** A percentile is reported only if at least this many samples lie above it. */
const SAMPLES_BEYOND_MIN = 10

/** A histogram as it is sent between processes. */
export interface HistogramData {
  readonly sumUs: number
  readonly maxUs: number
  readonly encoded: string
}

/** The reported percentiles, in parts per ten thousand. */
export const SHARES = { p50: 5_000, p75: 7_500, p95: 9_500, p99: 9_900, 'p99.9': 9_990, 'p99.99': 9_999 } as const

/** A percentile for which there are enough samples, in µs. */
export interface Percentile {
  readonly name: keyof typeof SHARES
  readonly us: number
}

export class Histogram {
  readonly #values = emptyHistogram()
  #sumUs = 0
  #maxUs = 0

  get count(): number {
    return this.#values.totalCount
  }

  get maxUs(): number {
    return this.#maxUs
  }

  /** The exact mean of the recorded values in µs, or 0 if there are none. */
  get meanUs(): number {
    return this.count === 0 ? 0 : this.#sumUs / this.count
  }

  /** Adds a duration in whole microseconds. A negative one is a bug. */
  record(us: number): void {
    const value = Math.min(us, DURATION_US_MAX)
    this.#values.recordValue(value)
    this.#sumUs += value
    if (value > this.#maxUs) this.#maxUs = value
  }

  /** Adds the samples of another histogram. */
  add(data: HistogramData): this {
    this.#values.add(hdr.decodeFromCompressedBase64(data.encoded, 64) as JsHistogram)
    this.#sumUs += data.sumUs
    if (data.maxUs > this.#maxUs) this.#maxUs = data.maxUs
    return this
  }

  /** The value in µs that `share` ten-thousandths of the samples do not exceed, or 0 if there are no samples. */
  valueAt(share: number): number {
    return Math.min(this.#values.getValueAtPercentile(share / 100), this.#maxUs)
  }

  /** The share of the samples, in [0, 1], that are in the bucket of `us` or below it. */
  shareUpTo(us: number): number {
    let samples = 0
    for (let index = this.#values.countsArrayIndex(us); index >= 0; index--)
      samples += this.#values.getCountAtIndex(index)
    return samples / this.count
  }

  /** The usual percentiles that have at least ten samples above them. The others would be noise. */
  percentiles(): readonly Percentile[] {
    return Object.entries(SHARES).flatMap(([name, share]) =>
      this.count * (10_000 - share) >= SAMPLES_BEYOND_MIN * 10_000
        ? [{ name: name as Percentile['name'], us: this.valueAt(share) }]
        : [],
    )
  }

  /** The data that another process passes to `add`. */
  data(): HistogramData {
    return { sumUs: this.#sumUs, maxUs: this.#maxUs, encoded: hdr.encodeIntoCompressedBase64(this.#values) }
  }
}
