/** Summaries of runs, and the verdict on a ratio. `estimate.ts` computes the intervals. */

import { assert } from '../../world/assert.ts'

/** Several runs of one measurement. */
export interface Summary {
  readonly median: number
  /** The smallest and the largest run. */
  readonly low: number
  readonly high: number
  readonly runs: readonly number[]
}

/** An estimate of the true median, and an interval that contains it with the probability `confidence`. */
export interface Interval {
  readonly median: number
  readonly low: number
  readonly high: number
  /** In [0, 1). It is 0 if there are too few runs for an interval. */
  readonly confidence: number
}

/** The verdict of comparing two targets. */
export type Difference = 'faster' | 'slower' | 'no difference' | 'too few runs'

/** The median and the range of at least one run. */
export function summaryOf(runs: readonly number[]): Summary {
  return { median: medianOf(runs), low: Math.min(...runs), high: Math.max(...runs), runs }
}

/** The median of at least one value. For an even count it is the mean of the middle two. */
export function medianOf(values: readonly number[]): number {
  assert(values.length > 0, 'a median needs at least one value')
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2
}

/** The verdict for an interval of ratios, each being this target's rate divided by the other's. */
export function differenceOf(ratio: Interval): Difference {
  if (ratio.confidence === 0) return 'too few runs'
  if (ratio.low > 1) return 'faster'
  return ratio.high < 1 ? 'slower' : 'no difference'
}
