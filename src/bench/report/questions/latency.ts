/** The questions about end-to-end latency: by batch size and linger time, and by load. */

import type {
  BatchingResult,
  ClusterBenchmark,
  LatencyResult,
  OpenLoopResult,
} from '../../cluster/cluster-benchmark.ts'
import { highest, percentileOf } from '../results.ts'
import { listed, rate, rough, sizeName } from '../units.ts'
import { byTarget, onOneScale, pointOf, type Question, SIZE_LABEL, sizePlace, sizePlaces, THINGS } from './question.ts'

const LATE = ' A hollow point means that the broker did not keep up, so the latency grows with the length of the run.'

export function batchingQuestion({ batching = [], targets }: ClusterBenchmark): Question | undefined {
  const own = batching.filter((each) => each.target === targets[0] && each.keptUp && p99Of(each) !== undefined)
  if (own.length === 0) return undefined
  const lingers = [...new Set(batching.map(({ lingerMs }) => lingerMs))]
  const panels = targets.map((target) => {
    const series = lingers.map((lingerMs, index) => {
      const points = batching
        .filter((each) => each.target === target && each.lingerMs === lingerMs)
        .flatMap((each) => pointOf(sizePlace(each.shape.batchBytes), p99Of(each), !each.keptUp))
      return { name: `linger ${lingerMs} ms`, thing: THINGS.firstLinger + index, points }
    })
    const drawn = series.filter(({ points }) => points.length > 0)
    return { yLabel: target, xLabel: SIZE_LABEL, places: sizePlaces(batching), isLogarithmic: true, series: drawn }
  })
  const ends = [highest(own, (each) => -each.recordsPerBatch)!, highest(own, (each) => each.recordsPerBatch)!]
  const clauses = [...new Set(ends)].map((each) => `${rough(p99Of(each)!.median)} ms ${batchingName(each)}`)
  return {
    title: 'How long do records wait for their batch?',
    answer: `At ${rate(own[0]!.offeredPerSecond)} records per second, 99 % get through ${targets[0]} within ${clauses.join(', and within ')}.`,
    unit: '99th percentile in ms, on a logarithmic scale',
    panels: onOneScale(panels),
    note: `A batch leaves when it is full or its linger time ends. Very small batches can wait longer than larger ones, because they need many more requests. Time counts from when a record was due until a consumer has it.${batching.every(({ keptUp }) => keptUp) ? '' : LATE}`,
    size: 'half',
  }
}

function batchingName({ recordsPerBatch, isFull, shape, lingerMs }: BatchingResult): string {
  if (recordsPerBatch === 1) return 'without batching'
  return isFull ? `in full batches of ${sizeName(shape.batchBytes)}` : `with a linger time of ${lingerMs} ms`
}

export function loadQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const { latency, targets } = benchmark
  const place = ({ offeredPerSecond }: LatencyResult): string => rate(offeredPerSecond)
  const panels = (['p50', 'p99'] as const).map((name) => ({
    yLabel: name === 'p50' ? 'median' : '99th percentile',
    xLabel: 'records per second',
    places: [...new Set(latency.toSorted((a, b) => a.offeredPerSecond - b.offeredPerSecond).map(place))],
    isLogarithmic: true,
    series: byTarget(benchmark, latency, (each) =>
      pointOf(place(each), percentileOf(each.endToEnd, name), !each.keptUp),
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
    note: `Every request has one record, and consumers read at the same time.${latency.every(({ keptUp }) => keptUp) ? '' : LATE}`,
    size: 'half',
  }
}

function kneeClause(target: string, latency: readonly LatencyResult[]): string {
  const knee = kneeOf(target, latency)
  if (knee === undefined) return `${target} keeps up with none of these loads`
  const isHighest = latency.every((each) => each.target !== target || each.keptUp)
  const p99 = p99Of(knee)
  const within = p99 === undefined ? '' : ` (99 % within ${rough(p99.median)} ms)`
  return `${target} keeps up with ${isHighest ? 'at least ' : ''}${rate(knee.offeredPerSecond)} records per second${within}`
}

/** The highest sustained load below the first that was not sustained; undefined if there is none. */
export function kneeOf(target: string, latency: readonly LatencyResult[]): LatencyResult | undefined {
  const own = latency.filter((result) => result.target === target)
  const lost = own.findIndex(({ keptUp }) => !keptUp)
  return lost < 0 ? own.at(-1) : own[lost - 1]
}

function p99Of({ endToEnd }: OpenLoopResult) {
  return percentileOf(endToEnd, 'p99')
}
