/**
 * The ratio of two independent samples, with a confidence interval that assumes no distribution. The estimate is the
 * median of all pairwise ratios (Hodges and Lehmann), and the interval inverts the exact rank-sum test. Source: Hollander
 * and Wolfe, "Nonparametric Statistical Methods", 4.2 and 4.3.
 */

import { type Interval, medianOf } from './statistics.ts'

/** One in 40 at each end, for a confidence of 95 %. */
const TAIL_ONE_IN = 40n

interface Cut {
  /** How many ratios are dropped at each end. */
  readonly count: number
  readonly confidence: number
}

/** Computes intervals, and caches the work that depends only on the sizes of the samples. */
export class RatioIntervals {
  readonly #cuts = new Map<string, Cut | undefined>()

  /**
   * The interval of `after` divided by `before`, whose values must be positive. Undefined if there are too few values
   * for a confidence of 95 %. Four in each sample are enough.
   */
  of(before: readonly number[], after: readonly number[]): Interval | undefined {
    const sizes = `${before.length} ${after.length}`
    if (!this.#cuts.has(sizes)) this.#cuts.set(sizes, cutFor(before.length, after.length))
    const cut = this.#cuts.get(sizes)
    if (cut === undefined) return undefined
    const ratios = after.flatMap((value) => before.map((base) => value / base)).sort((a, b) => a - b)
    const low = ratios[cut.count]!
    const high = ratios.at(-1 - cut.count)!
    return { median: medianOf(ratios), low, high, confidence: cut.confidence }
  }
}

function cutFor(m: number, n: number): Cut | undefined {
  const ways = orderings(m, n)
  const all = ways.reduce((sum, each) => sum + each)
  let count = -1
  let outside = 0n
  while ((outside + ways[count + 1]!) * TAIL_ONE_IN <= all) outside += ways[++count]!
  return count < 0 ? undefined : { count, confidence: 1 - (2 * Number(outside)) / Number(all) }
}

/**
 * For each u, the number of orderings of the two samples in which u pairs have the second sample's value first. These are
 * the coefficients of the Gaussian binomial: the product of (1 − q^(m+i)) / (1 − q^i) for i from 1 to n.
 */
function orderings(m: number, n: number): readonly bigint[] {
  const ways = Array.from({ length: m * n + 1 }, (_, u): bigint => (u === 0 ? 1n : 0n))
  for (let i = 1; i <= n; i++) {
    for (let u = m * n; u >= m + i; u--) ways[u]! -= ways[u - m - i]!
    for (let u = i; u <= m * n; u++) ways[u]! += ways[u - i]!
  }
  return ways
}
