/** End-to-end latency by load. The figures of short runs are only in the tables, because one stall decides their percentiles. */

import type { ClusterBenchmark, LatencyResult } from '../../cluster/cluster-benchmark.ts'
import { LATENCY_RUN_MS_MIN } from '../../cluster/settings.ts'
import { basePoint, pointKey } from '../../cluster/sweep-points.ts'
import { isGeneratorLate, percentileOf, scaled } from '../results.ts'
import { batchesOf, listed, percent, rate, rough, withInterval } from '../units.ts'
import { byTarget, onOneScale, pointOf, type Question } from './question.ts'

const HOLLOW = ' At a hollow point the broker did not keep up, or the load generator was late.'
const STALL_FACTOR = 10

export function loadQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const { latency, targets, settings } = benchmark
  if (settings.loadMs < LATENCY_RUN_MS_MIN) return undefined
  const isHollow = (result: LatencyResult): boolean => !result.keptUp || isGeneratorLate(result)
  const place = ({ offeredPerSecond }: LatencyResult): string => rate(offeredPerSecond)
  const panels = (['p50', 'p99'] as const).map((name) => ({
    yLabel: name === 'p50' ? 'median' : '99th percentile',
    xLabel: 'records per second',
    places: [...new Set(latency.toSorted((a, b) => a.offeredPerSecond - b.offeredPerSecond).map(place))],
    isLogarithmic: true,
    series: byTarget(benchmark, latency, (each) =>
      pointOf(place(each), percentileOf(each.endToEnd, name), isHollow(each)),
    ),
  }))
  const clauses = targets.flatMap((target) =>
    latency.some((each) => each.target === target) ? kneeClause(target, latency) : [],
  )
  if (clauses.length === 0) return undefined
  return {
    title: 'How does latency grow with the load?',
    answer: `Without batching, ${listed(clauses)}.`,
    unit: 'End-to-end latency in ms, on a logarithmic scale',
    panels: onOneScale(panels),
    note: `Every request has one record, whereas a real client batches under load. Consumers read at the same time.${latency.some(isHollow) ? HOLLOW : ''}`,
    size: 'half',
  }
}

/** The 99th percentiles of two targets at the same rate, for the headline. Empty if they were not both measured. */
export function fixedRateSentence(benchmark: ClusterBenchmark): readonly string[] {
  const { fixedRate = [] } = benchmark
  const [mine, theirs] = fixedRate
  if (mine === undefined || theirs === undefined) return []
  const where = `at ${rate(theirs.offeredPerSecond)} records per second with ${batchesOf(mine.shape.batchBytes)}${shareOfRate(theirs, benchmark)}`
  const behind = fixedRate.flatMap(({ target, keptUp }) => (keptUp ? [] : target))
  if (behind.length > 0)
    return [`Latency was not compared: ${where}, ${listed(behind)} did not keep up while consumers read.`]
  const [own, other] = [mine, theirs].map(({ endToEnd }) => percentileOf(endToEnd, 'p99'))
  if (own === undefined || other === undefined) return []
  const stall = stallOf(own.median > other.median ? mine : theirs)
  if (stall !== undefined)
    return [
      `Latency is undecided: ${where}, the 99th percentile from end to end is ${rough(own.median)} ms against ${rough(other.median)} ms, but ${stall}.`,
    ]
  const isKnown = own.confidence > 0 && other.confidence > 0
  const way = own.low > other.high ? 'higher' : own.high < other.low ? 'lower' : 'within the noise'
  const late = fixedRate.some(isGeneratorLate) ? '; much of that is the load generator’s own delay' : ''
  const figures = `${withInterval(own, rough)} ms against ${withInterval(other, rough)} ms`
  return [
    `Latency ${isKnown ? `is ${way}` : 'had too few runs to be sure'}: ${where}, the 99th percentile from end to end is ${figures}${late}.`,
  ]
}

/** Describes the repetition whose median is far above all others, because it alone decides the tail. Undefined if there is none. */
export function stallOf({ target, endToEnd }: LatencyResult): string | undefined {
  const medians = endToEnd.percentiles.find(({ name }) => name === 'p50')?.roundsUs ?? []
  const [worst, next] = medians.toSorted((a, b) => b - a).map((us) => us / 1_000)
  if (worst === undefined || next === undefined || worst <= STALL_FACTOR * next) return undefined
  return `${target} stalled in one of ${medians.length} repetitions, with a median of ${rough(worst)} ms there and at most ${rough(next)} ms in the others`
}

/** The load was set to half of a rate from early runs, which can be far from the mean that the report shows. */
function shareOfRate(load: LatencyResult, { settings, throughput }: ClusterBenchmark): string {
  const key = pointKey({ ...basePoint(settings), shape: load.shape, acks: load.acks })
  const point = throughput.find((each) => each.target === load.target && pointKey(each) === key)
  if (point === undefined) return ''
  return ` (${percent(load.offeredPerSecond / scaled(point.produceRecords).median)} of the rate of ${load.target})`
}

function kneeClause(target: string, latency: readonly LatencyResult[]): string {
  const knee = kneeOf(target, latency)
  if (knee === undefined) return `${target} keeps up with none of these loads`
  const isHighest = latency.every((each) => each.target !== target || each.keptUp)
  const p99 = percentileOf(knee.endToEnd, 'p99')
  const within = p99 === undefined ? '' : ` (99 % within ${rough(p99.median)} ms)`
  return `${target} keeps up with ${isHighest ? 'at least ' : ''}${rate(knee.offeredPerSecond)} records per second${within}`
}

/** The highest sustained load below the first that was not sustained; undefined if there is none. */
export function kneeOf(target: string, latency: readonly LatencyResult[]): LatencyResult | undefined {
  const own = latency.filter((result) => result.target === target)
  const lost = own.findIndex(({ keptUp }) => !keptUp)
  return lost < 0 ? own.at(-1) : own[lost - 1]
}
