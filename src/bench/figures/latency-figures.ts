/**
 * The latencies of several rounds as one distribution. Percentiles come from all samples together, because a mean of
 * percentiles is not a percentile.
 *
 * The samples of one round are not independent: one stall delays hundreds of records. The interval of a percentile therefore
 * comes from how much the rounds differ in their share of samples below it. Source: Woodruff, JASA 47 (1952).
 *
 * If one round has a long stall, that interval lies wholly within the stall. So it also extends down to the percentile that the
 * other rounds have without any one of them.
 */

import { halfWidthOf } from './estimate.ts'
import { Histogram, type HistogramData, type Percentile, SHARES } from './histogram.ts'

/** A distribution, without the percentiles for which there are too few samples. */
export interface LatencyFigures {
  readonly samples: number
  readonly meanUs: number
  readonly maxUs: number
  readonly percentiles: readonly BoundedPercentile[]
}

/** A percentile with the ends of its 95 % confidence interval, if there were at least three rounds. */
export interface BoundedPercentile extends Percentile {
  readonly lowUs?: number
  readonly highUs?: number
  /** Its value in each round. Only the median has them, because a round has too few samples in its tail. */
  readonly roundsUs?: readonly number[]
}

const ROUNDS_MIN = 3
const WHOLE = 10_000

export function latencyFiguresOf(rounds: readonly HistogramData[]): LatencyFigures {
  const all = pooled(rounds)
  const filled = rounds.map((round) => new Histogram().add(round)).filter(({ count }) => count > 0)
  const withoutOne = rounds.map((_, omitted) => pooled(rounds.toSpliced(omitted, 1))).filter(({ count }) => count > 0)
  const percentiles = all.percentiles().map((percentile): BoundedPercentile => {
    if (filled.length < ROUNDS_MIN) return percentile
    const share = all.shareUpTo(percentile.us)
    const half = halfWidthOf(filled.map((round) => round.shareUpTo(percentile.us)))
    const valueAt = (at: number): number => all.valueAt(Math.min(1, Math.max(0, at)) * WHOLE)
    const lowUs = Math.min(
      percentile.us,
      valueAt(share - half),
      ...withoutOne.map((others) => others.valueAt(SHARES[percentile.name])),
    )
    const bounded = { ...percentile, lowUs, highUs: Math.max(percentile.us, valueAt(share + half)) }
    return percentile.name === 'p50'
      ? { ...bounded, roundsUs: filled.map((round) => round.valueAt(WHOLE / 2)) }
      : bounded
  })
  return { samples: all.count, meanUs: all.meanUs, maxUs: all.maxUs, percentiles }
}

function pooled(rounds: readonly HistogramData[]): Histogram {
  return rounds.reduce((sum, round) => sum.add(round), new Histogram())
}
