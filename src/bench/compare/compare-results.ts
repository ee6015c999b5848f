/**
 * Compares one target of two saved benchmarks, point by point and over all points.
 *
 * A regression is reported only if the whole confidence interval lies beyond the threshold, because among a hundred
 * figures some always differ by chance. The figure over all points is the more sensitive one: each of the first rounds visits
 * every point, so its geometric mean is one sample with little noise.
 */

import type { SweepPoint } from '../cluster/cluster-benchmark.ts'
import { meansOfRounds } from '../figures/estimate.ts'
import { RatioIntervals } from '../figures/ratio-interval.ts'
import type { Interval } from '../figures/statistics.ts'
import { type Figure, figureKey, MEASURES, type Measure, type PooledValue } from './figure.ts'

/** The changes that fail a comparison. */
const REGRESSIONS = ['regression', 'missing', 'fell behind'] as const

/** `undecided` means that the interval includes the threshold, and `too few runs` that there is no interval. */
export type Change = (typeof REGRESSIONS)[number] | 'improvement' | 'within threshold' | 'undecided' | 'too few runs'

export interface ComparedFigure {
  /** Undefined for the geometric mean of all points. */
  readonly point: SweepPoint | undefined
  readonly detail?: string | undefined
  /** The second result divided by the first. Its confidence is 0 if the noise is assumed. */
  readonly ratio?: Interval
  readonly change: Change
  /** The estimate of how much worse it is, as a share of the first result. Negative if it is better. */
  readonly loss?: number
  /** The least loss that is a regression with an interval as wide as this one. */
  readonly visibleLoss?: number
}

export interface ComparedMeasure {
  readonly name: Measure
  readonly isCost: boolean
  /** The mean of all points comes first, if there is one. */
  readonly figures: readonly ComparedFigure[]
}

export interface Comparison {
  readonly thresholdPercent: number
  readonly measures: readonly ComparedMeasure[]
  /** The figures that only one of the results has, except for the missing ones. */
  readonly unmatched: { readonly before: readonly Figure[]; readonly after: readonly Figure[] }
}

interface Rule {
  readonly isCost: boolean
  readonly isNoisy: boolean
  readonly threshold: number
  readonly intervals: RatioIntervals
}

type Pair = readonly [before: Figure, after: Figure | undefined]

export function compareResults(
  before: readonly Figure[],
  after: readonly Figure[],
  thresholdPercent: number,
): Comparison {
  const intervals = new RatioIntervals()
  const beforeByKey = byKey(before)
  const afterByKey = byKey(after)
  const isCompared = (figure: Figure): boolean => figure.isExpected || afterByKey.has(figureKey(figure))
  const pairs = [...beforeByKey.values()]
    .filter(isCompared)
    .map((figure): Pair => [figure, afterByKey.get(figureKey(figure))])
  const measures = MEASURES.flatMap(({ name, isCost, isNoisy }) => {
    const rule = { isCost, isNoisy, threshold: thresholdPercent / 100, intervals }
    const own = pairs.filter(([{ measure }]) => measure === name)
    const points = own.map((pair) => comparePair(pair, rule))
    const complete = own.filter((_, index) => points[index]!.ratio !== undefined)
    return own.length === 0 ? [] : { name, isCost, figures: [...compareMeans(complete, rule), ...points] }
  })
  const unmatched = {
    before: before.filter((figure) => !isCompared(figure)),
    after: after.filter((figure) => !beforeByKey.has(figureKey(figure))),
  }
  return { thresholdPercent, measures, unmatched }
}

export function isRegression({ change }: ComparedFigure): boolean {
  return REGRESSIONS.some((each) => each === change)
}

export function isUndecided({ change }: ComparedFigure): boolean {
  return change === 'undecided' || change === 'too few runs'
}

function comparePair([before, after]: Pair, rule: Rule): ComparedFigure {
  const { point, detail } = before
  if (after === undefined) return { point, detail, change: 'missing' }
  const figure = { point, detail, ...judge(ratioOf(before, after, rule), rule) }
  return after.fellBehind && !before.fellBehind ? { ...figure, change: 'fell behind' } : figure
}

function compareMeans(pairs: readonly Pair[], rule: Rule): readonly ComparedFigure[] {
  const series = pairs.flatMap(([before, after]) => {
    if (before.detail !== undefined || after === undefined || before.pooled !== undefined) return []
    const runs = [before.runs, after.runs] as const
    return runs.flat().includes(0) ? [] : [runs]
  })
  if (series.length < 2) return []
  const means = (side: 0 | 1) => meansOfRounds(series.map((runs) => runs[side]))
  return [{ point: undefined, ...judge(rule.intervals.of(means(0), means(1)), rule) }]
}

function ratioOf(before: Figure, after: Figure, { intervals, isNoisy }: Rule): Interval | undefined {
  const ratio = intervals.of(before.runs.map(positive), after.runs.map(positive))
  if (ratio === undefined) return before.pooled && after.pooled && pooledRatioOf(before.pooled, after.pooled)
  return isNoisy ? { ...ratio, low: ratio.low ** 2 / ratio.median, high: ratio.high ** 2 / ratio.median } : ratio
}

/** It divides opposite ends, so the interval is wider than it needs to be. */
function pooledRatioOf(before: PooledValue, after: PooledValue): Interval {
  const divide = (a: number, b: number): number => positive(a) / positive(b)
  const median = divide(after.estimate, before.estimate)
  if (before.bounds === undefined || after.bounds === undefined) {
    return { median, low: median / before.noiseFactor, high: median * before.noiseFactor, confidence: 0 }
  }
  const low = divide(after.bounds[0], before.bounds[1])
  const high = divide(after.bounds[1], before.bounds[0])
  return { median, low, high, confidence: 0.95 }
}

/** A stalled run has a rate of zero, and a short one may have no CPU time. They keep their rank. */
function positive(value: number): number {
  return Math.max(value, Number.EPSILON)
}

function judge(ratio: Interval | undefined, { isCost, threshold }: Rule): Omit<ComparedFigure, 'point'> {
  if (ratio === undefined) return { change: 'too few runs' }
  const lossAt = (value: number): number => (isCost ? value - 1 : 1 - value)
  const [best, worst, limit] = isCost ? [ratio.low, ratio.high, 1 + threshold] : [ratio.high, ratio.low, 1 - threshold]
  const change = changeOf(lossAt(best), lossAt(worst), threshold)
  return { ratio, change, loss: lossAt(ratio.median), visibleLoss: lossAt((limit * ratio.median) / best) }
}

function changeOf(leastLoss: number, worstLoss: number, threshold: number): Change {
  if (leastLoss > threshold) return 'regression'
  if (worstLoss < -threshold) return 'improvement'
  return worstLoss <= threshold ? 'within threshold' : 'undecided'
}

function byKey(all: readonly Figure[]): ReadonlyMap<string, Figure> {
  return new Map(all.map((figure) => [figureKey(figure), figure]))
}
