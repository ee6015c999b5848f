/** Selects the results of a benchmark, and converts them to the units of its reports. MB and GB are decimal, and count values. */

import type { OpenLoopResult, SustainedRateResult, SweepPoint, ThroughputResult } from '../cluster/cluster-benchmark.ts'
import { ratiosOf } from '../cluster/compare-targets.ts'
import { quotable } from '../cluster/sweep-results.ts'
import { estimateOf } from '../figures/estimate.ts'
import type { BoundedPercentile } from '../figures/latency-figures.ts'
import type { Interval, Summary } from '../figures/statistics.ts'
import { spanText } from './units.ts'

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

export function sustainedMegabytes({ recordsPerSecond, meanRecordBytes }: SustainedRateResult): number {
  return (recordsPerSecond * meanRecordBytes) / 1e6
}

/** The MB/s of its batches as they were sent and stored, after compression. */
export function sentMegabytes({ bytes, tookMs }: SustainedRateResult): number {
  return bytes / tookMs / 1e3
}

/** The ratio of two figures of the same rounds. */
export function ratioOf(mine: Summary | undefined, theirs: Summary | undefined): Interval | undefined {
  const ratios = ratiosOf(mine, theirs)
  return ratios && estimateOf(ratios)
}

/**
 * The range of the figures that can be quoted, with its unit: `2.0 to 88 MB/s`. Undefined if none can.
 * It says if others are left out, and if one of them surely lies outside that range.
 */
export function quotedSpan(
  figures: readonly Interval[],
  text: (value: number) => string,
  unit: string,
): string | undefined {
  const values = quotable(figures, (figure) => figure).map(({ median }) => median)
  if (values.length === 0) return undefined
  const below = Math.min(...figures.map(({ high }) => high))
  const above = Math.max(...figures.map(({ low }) => low))
  const remarks = [
    `${values.length} of ${figures.length} points are precise enough`,
    ...(below < Math.min(...values) ? [`another is below ${text(below)}`] : []),
    ...(above > Math.max(...values) ? [`another is above ${text(above)}`] : []),
  ]
  const part = values.length < figures.length ? ` (${remarks.join('; ')})` : ''
  return `${spanText(values, text)} ${unit}${part}`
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
