/** End-to-end latency by load. The figures of short runs are only in the tables, because one stall decides their percentiles. */

import type { ClusterBenchmark, LatencyResult } from '../../cluster/cluster-benchmark.ts'
import { LATENCY_RUN_MS_MIN } from '../../cluster/settings.ts'
import { isGeneratorLate, percentileOf } from '../results.ts'
import { listed, rate, rough } from '../units.ts'
import { byTarget, onOneScale, pointOf, type Question } from './question.ts'

const HOLLOW = ' At a hollow point the broker did not keep up, or the load generator was late.'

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
