/**
 * Compares one target of two saved benchmarks, point by point and over all points.
 *
 * A regression is reported only if the whole confidence interval lies beyond the threshold, because among a hundred
 * figures some always differ by chance. The figure over all points is the more sensitive one: each of the first rounds visits
 * every point, so its geometric mean is one sample with little noise.
 */

import { meansOfRounds } from '../figures/estimate.ts'
import { RatioIntervals } from '../figures/ratio-interval.ts'
import type { Interval } from '../figures/statistics.ts'
import type { SweepPoint } from './cluster-benchmark.ts'
import { pointKey } from './sweep-points.ts'

/** The figures that are compared. CPU time is a cost, and the others are rates. */
const MEASURES = ['produce', 'catch-up read', 'tail read', 'produce CPU'] as const
export type Measure = (typeof MEASURES)[number]

/** The runs of one measure at one point. All are positive. */
export interface Series {
  readonly measure: Measure
  readonly point: SweepPoint
  readonly runs: readonly number[]
}

/** `undecided` means that the interval includes the threshold, and `too few runs` that there is no interval. */
export type Change = 'regression' | 'improvement' | 'within threshold' | 'undecided' | 'too few runs'

export interface ComparedFigure {
  readonly measure: Measure
  /** Undefined for the geometric mean of all points. */
  readonly point: SweepPoint | undefined
  /** The second result divided by the first. */
  readonly ratio: Interval | undefined
  readonly change: Change
}

export interface Comparison {
  readonly thresholdPercent: number
  readonly figures: readonly ComparedFigure[]
  /** The series that only one of the results has. */
  readonly unmatched: { readonly before: readonly Series[]; readonly after: readonly Series[] }
}

type Pair = readonly [before: Series, after: Series]

export function compareResults(
  before: readonly Series[],
  after: readonly Series[],
  thresholdPercent: number,
): Comparison {
  const intervals = new RatioIntervals()
  const figureOf = (measure: Measure, point: SweepPoint | undefined, a: readonly number[], b: readonly number[]) => {
    const ratio = intervals.of(a, b)
    return { measure, point, ratio, change: changeOf(measure, ratio, thresholdPercent / 100) }
  }
  const [beforeByKey, afterByKey] = [byKey(before), byKey(after)]
  const pairs = [...beforeByKey].flatMap(([key, series]): Pair[] => {
    const other = afterByKey.get(key)
    return other === undefined ? [] : [[series, other]]
  })
  const figures = MEASURES.flatMap((measure): ComparedFigure[] => {
    const own = pairs.filter(([series]) => series.measure === measure)
    const points = own.map(([a, b]) => figureOf(measure, a.point, a.runs, b.runs))
    const complete = own.filter((_, index) => points[index]!.ratio !== undefined)
    if (complete.length < 2) return points
    const means = (side: 0 | 1) => meansOfRounds(complete.map((pair) => pair[side].runs))
    return [figureOf(measure, undefined, means(0), means(1)), ...points]
  })
  const unmatched = {
    before: before.filter((series) => !afterByKey.has(keyOf(series))),
    after: after.filter((series) => !beforeByKey.has(keyOf(series))),
  }
  return { thresholdPercent, figures, unmatched }
}

function changeOf(measure: Measure, ratio: Interval | undefined, threshold: number): Change {
  if (ratio === undefined) return 'too few runs'
  const isCost = measure === 'produce CPU'
  const [worstLoss, leastLoss] = isCost ? [ratio.high - 1, ratio.low - 1] : [1 - ratio.low, 1 - ratio.high]
  if (leastLoss > threshold) return 'regression'
  if (worstLoss < -threshold) return 'improvement'
  return worstLoss <= threshold ? 'within threshold' : 'undecided'
}

function byKey(all: readonly Series[]): ReadonlyMap<string, Series> {
  return new Map(all.map((series) => [keyOf(series), series]))
}

function keyOf({ measure, point }: Series): string {
  return `${measure},${pointKey(point)}`
}
