/** A benchmark as CSV, with one row for each figure. */

import type { ClusterBenchmark, LatencyResult, SweepPoint } from '../../bench/cluster/cluster-benchmark.ts'
import { basePoint } from '../../bench/cluster/sweep-points.ts'
import type { Summary } from '../../bench/figures/statistics.ts'
import { csvText, textCell } from '../csv.ts'

const COLUMNS = [
  ...['target', 'batch_bytes', 'codec', 'record_bytes', 'acks', 'partitions', 'producers', 'replicas', 'offered_per_s'],
  ...['measure', 'value', 'min', 'max', 'samples'],
]

interface Place extends SweepPoint {
  readonly target: string
  readonly offeredPerSecond?: number
}

/** A measure with its unit, its value, the smallest and largest run, and the number of samples. */
type Figure = readonly [string, number, number | undefined, number | undefined, number | undefined]

export function benchCsv({ settings, throughput, tail, latency }: ClusterBenchmark): string {
  const rowsOf = (
    { target, shape, acks, partitions, producers, offeredPerSecond }: Place,
    figures: readonly Figure[],
  ) =>
    figures.map(([measure, ...numbers]) => [
      ...[textCell(target), numberCell(shape.batchBytes), shape.codec, numberCell(shape.recordBytes), acks],
      ...[partitions, producers, settings.replicas, offeredPerSecond].map(numberCell),
      ...[measure, ...numbers.map(numberCell)],
    ])
  return csvText([
    COLUMNS,
    ...throughput.flatMap((result) =>
      rowsOf(result, [
        ...median('produce_records_per_s', result.produceRecords),
        ...median('produce_wire_bytes_per_s', result.produceBytes),
        ...median('consume_records_per_s', result.consumeRecords),
        ...median('consume_wire_bytes_per_s', result.consumeBytes),
        ...median('produce_cpu_s_per_gb', result.cpuSecondsPerGigabyte),
        ...median('produce_cpu_us_per_batch', result.cpuMicrosecondsPerBatch),
        ...median('consume_cpu_s_per_gb', result.consumeCpuSecondsPerGigabyte),
        ...single('compression_ratio', result.compressionRatio),
        ...single('resident_bytes', result.residentBytes),
      ]),
    ),
    ...tail.flatMap((result) =>
      rowsOf(result, [
        ...median('tail_records_per_s', result.records),
        ...median('tail_wire_bytes_per_s', result.bytes),
      ]),
    ),
    ...latency.flatMap((result) => rowsOf({ ...basePoint(settings), ...result }, latencyFigures(result))),
  ])
}

function latencyFigures({ answeredPerSecond, publish, endToEnd, delay }: LatencyResult): readonly Figure[] {
  const distributions = Object.entries({ publish, end_to_end: endToEnd, generator_delay: delay })
  return [
    ...median('answered_per_s', answeredPerSecond),
    ...distributions.flatMap(([kind, { percentiles, samples }]) =>
      percentiles.flatMap(({ name, us }) => single(`${kind}_${name}_us`, us, samples)),
    ),
  ]
}

function median(measure: string, summary: Summary | undefined): readonly Figure[] {
  return summary === undefined ? [] : [[measure, summary.median, summary.low, summary.high, summary.runs.length]]
}

function single(measure: string, value: number | undefined, samples?: number): readonly Figure[] {
  return value === undefined ? [] : [[measure, value, undefined, undefined, samples]]
}

function numberCell(value: number | undefined): string {
  if (value === undefined) return ''
  return String(Number.isInteger(value) ? value : Number(value.toFixed(3)))
}
