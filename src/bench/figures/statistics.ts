/**
 * Medians and their confidence intervals. An interval depends only on the order of the samples (the sign test). It
 * assumes no distribution, because timings on a shared machine follow none. Source: Conover, "Practical Nonparametric
 * Statistics", 3.2.
 */

import { assert } from '../../world/assert.ts'

/** Several runs of one measurement. */
export interface Summary {
  readonly median: number
  /** The smallest and the largest run. */
  readonly low: number
  readonly high: number
  readonly runs: readonly number[]
}

/** An interval that contains the true median with the probability `confidence`. */
export interface Interval {
  readonly median: number
  readonly low: number
  readonly high: number
  /** In [0, 1). It is about 0.9 if there are enough samples. */
  readonly confidence: number
}

/** The verdict of comparing two targets. */
export type Difference = 'faster' | 'slower' | 'no difference' | 'too few runs'

const CONFIDENCE_MIN = 0.9

/** The median and the range of at least one run. */
export function summaryOf(runs: readonly number[]): Summary {
  const sorted = ascending(runs)
  return { median: medianOf(sorted), low: sorted[0]!, high: sorted.at(-1)!, runs }
}

/** The median of at least one value. For an even count it is the mean of the middle two. */
export function medianOf(values: readonly number[]): number {
  assert(values.length > 0, 'a median needs at least one value')
  const sorted = ascending(values)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2
}

/**
 * Returns the narrowest symmetric interval between two samples that contains the true median with a probability of at
 * least 0.9. If there is none, returns the whole range with its probability.
 */
export function medianInterval(values: readonly number[]): Interval {
  const sorted = ascending(values)
  const count = sorted.length
  let cut = 0
  while (cut + 1 < count / 2 && coverage(count, cut + 1) >= CONFIDENCE_MIN) cut++
  return {
    median: medianOf(sorted),
    low: sorted[cut]!,
    high: sorted[count - 1 - cut]!,
    confidence: coverage(count, cut),
  }
}

/** The verdict for an interval of ratios, each being this target's rate divided by the other's. */
export function differenceOf(ratio: Interval): Difference {
  if (ratio.confidence < CONFIDENCE_MIN) return 'too few runs'
  if (ratio.low > 1) return 'faster'
  return ratio.high < 1 ? 'slower' : 'no difference'
}

/** The probability that the median lies between the samples that remain after `cut` are dropped at each end. */
function coverage(count: number, cut: number): number {
  let outside = 0
  let ways = 1
  for (let below = 0; below <= cut; below++) {
    outside += ways
    ways = (ways * (count - below)) / (below + 1)
  }
  return Math.max(0, 1 - (2 * outside) / 2 ** count)
}

function ascending(values: readonly number[]): readonly number[] {
  return [...values].sort((a, b) => a - b)
}
