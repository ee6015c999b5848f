/** Selects the results of a benchmark, and converts them to the units of its reports. MB and GB are decimal, and count values. */

import type { ClusterBenchmark, OpenLoopResult, SweepPoint, ThroughputResult } from '../cluster/cluster-benchmark.ts'
import { pairsOf, ratiosOf } from '../cluster/compare-targets.ts'
import { basePoint, variationOf } from '../cluster/sweep-points.ts'
import { estimateOf, meansOfRounds } from '../figures/estimate.ts'
import type { BoundedPercentile } from '../figures/latency-figures.ts'
import type { Interval, Summary } from '../figures/statistics.ts'
import { ratioText, sizeName, spanText, withInterval } from './units.ts'

/** If the load generator worked for this share of a run, the broker may have been able to do more. */
const GENERATOR_LIMIT = 0.9

export function isGeneratorLimit(generatorBusy: number | undefined): boolean {
  return generatorBusy !== undefined && generatorBusy >= GENERATOR_LIMIT
}

/** A timer alone can be this late. */
const TIMER_MS = 2

/** Whether the generator's own delay is over half of the 99th percentile, or of the maximum if there are few samples. */
export function isGeneratorLate({ delay, endToEnd }: OpenLoopResult): boolean {
  const tailMs = (figures: OpenLoopResult['delay']) => percentileOf(figures, 'p99')?.median ?? figures.maxUs / 1_000
  return tailMs(delay) > Math.max(TIMER_MS, tailMs(endToEnd) / 2)
}

/** The results in which only the batch size and the codec vary, by ascending batch size. */
export function sweepOf(
  { settings, throughput }: ClusterBenchmark,
  target?: string,
  codec?: string,
): readonly ThroughputResult[] {
  const { acks } = basePoint(settings)
  return throughput
    .filter((each) => each.acks === acks && variationOf(settings, each) === undefined)
    .filter((each) => (target ?? each.target) === each.target && (codec ?? each.shape.codec) === each.shape.codec)
    .sort((a, b) => a.shape.batchBytes - b.shape.batchBytes)
}

/** An estimate in another unit. */
export function scaled({ runs }: Summary, factor = 1): Interval {
  return estimateOf(runs.map((run) => run * factor))
}

/** Records per second as MB/s. */
export function megabytesOf(records: Summary, point: SweepPoint & { readonly meanRecordBytes?: number }): Interval {
  return scaled(records, (point.meanRecordBytes ?? point.shape.recordBytes) / 1e6)
}

/** The MB/s that a target accepted. */
export function written(result: ThroughputResult): Interval {
  return megabytesOf(result.produceRecords, result)
}

export type FigureOf = (result: ThroughputResult) => Summary | undefined

/** The ratio of two figures of the same rounds. */
export function ratioOf(mine: Summary | undefined, theirs: Summary | undefined): Interval | undefined {
  const ratios = ratiosOf(mine, theirs)
  return ratios && estimateOf(ratios)
}

/** The geometric mean of the first target's figure divided by the second's, over all batch sizes and one or all codecs. */
export function overallRatio(benchmark: ClusterBenchmark, figureOf: FigureOf, codec?: string): Interval | undefined {
  const [first = '', second] = benchmark.targets
  const series = pairsOf(sweepOf(benchmark, undefined, codec), first, second)
    .map(([mine, theirs]) => ratiosOf(figureOf(mine), figureOf(theirs)))
    .filter((ratios) => ratios !== undefined)
  return series.length === 0 ? undefined : estimateOf(meansOfRounds(series))
}

/**
 * Separates the points with one record in a batch. They measure the cost of a request, so a mean over them and the others would
 * describe neither. `single` is absent unless the sweep has both kinds.
 */
export function byBatching(benchmark: ClusterBenchmark): {
  readonly main: ClusterBenchmark
  readonly single?: ClusterBenchmark
} {
  const sweep = sweepOf(benchmark)
  const single = sweep.filter(({ recordsPerBatch }) => recordsPerBatch === 1)
  const others = sweep.filter((each) => !single.includes(each))
  if (single.length === 0 || others.length === 0) return { main: benchmark }
  return { main: { ...benchmark, throughput: others }, single: { ...benchmark, throughput: single } }
}

/** `with batches of 16 KiB to 1 MiB`. */
export function withBatches(benchmark: ClusterBenchmark): string {
  return `with batches of ${spanText(
    sweepOf(benchmark).map(({ shape }) => shape.batchBytes),
    sizeName,
  )}`
}

/** `1.10 (1.02–1.19) times` and the `comparison`, with a second figure if `byBatching` separates some points. */
export function timesText(
  benchmark: ClusterBenchmark,
  figureOf: FigureOf,
  comparison: string,
  codec?: string,
): string | undefined {
  const { main, single } = byBatching(benchmark)
  const [ratio, ofSingle] = [main, single].map((part) => part && overallRatio(part, figureOf, codec))
  if (ratio === undefined) return undefined
  const times = `${withInterval(ratio, ratioText)} times ${comparison}`
  if (ofSingle === undefined) return times
  return `${times} ${withBatches(main)}, and ${withInterval(ofSingle, ratioText)} times with one record per batch`
}

/** A percentile in ms. Undefined if there are too few samples. */
export function percentileOf(
  { percentiles }: OpenLoopResult['endToEnd'],
  name: BoundedPercentile['name'],
): Interval | undefined {
  const found = percentiles.find((each) => each.name === name)
  if (found === undefined) return undefined
  const { us, lowUs = us, highUs = us } = found
  return {
    median: us / 1_000,
    low: lowUs / 1_000,
    high: highUs / 1_000,
    confidence: found.lowUs === undefined ? 0 : 0.95,
  }
}

/** The item with the highest score; the first of several. */
export function highest<T>(items: readonly T[], scoreOf: (item: T) => number): T | undefined {
  return items.toSorted((a, b) => scoreOf(b) - scoreOf(a))[0]
}
