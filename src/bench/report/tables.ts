/** All results of a benchmark as tables, for the page and for a terminal. Parentheses hold 95 % confidence intervals. */

import { aligned } from '../../render/columns.ts'
import { printable } from '../../render/printable.ts'
import type { ClusterBenchmark, OpenLoopResult, ThroughputResult } from '../cluster/cluster-benchmark.ts'
import { pairsOf } from '../cluster/compare-targets.ts'
import { variationOf } from '../cluster/sweep-points.ts'
import { isVague } from '../figures/estimate.ts'
import { differenceOf, type Interval, type Summary } from '../figures/statistics.ts'
import { isFair } from './fairness.ts'
import {
  isGeneratorLimit,
  megabytesOf,
  percentileOf,
  ratioOf,
  scaled,
  sentMegabytes,
  sustainedMegabytes,
  written,
} from './results.ts'
import { codingName, digits, rate, ratioText, sizeName, withInterval } from './units.ts'

export interface BenchTable {
  readonly title: string
  readonly titles: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

export const MARK_KEY = 'With *, the load generator was the limit. With ?, the interval is too wide to quote.'
export const TABLE_KEY = `Parentheses hold the 95 % confidence interval. ${MARK_KEY} All rates except the sustained one are bursts. MB and GB are before compression, unless they are called sent.`

/** Returns the lines without newlines. */
export function benchTableLines(benchmark: ClusterBenchmark): readonly string[] {
  const lines = benchTables(benchmark).flatMap(({ title, titles, rows }) => [title, ...aligned([titles, ...rows]), ''])
  return lines.length === 0 ? [] : [...lines.map(printable), TABLE_KEY]
}

/** The tables that have rows, without the columns that have no entries. */
export function benchTables(benchmark: ClusterBenchmark): readonly BenchTable[] {
  return [
    throughputTable,
    sustainedTable,
    ratioTable,
    tailTable,
    replicationTable,
    codecTable,
    transactionTable,
    batchingTable,
    loadTable,
  ]
    .map((tableOf) => tableOf(benchmark))
    .filter(({ rows }) => rows.length > 0)
    .map(({ title, titles, rows }) => {
      const isUsed = (_: string, column: number): boolean => rows.some((row) => row[column] !== '')
      return { title, titles: titles.filter(isUsed), rows: rows.map((row) => row.filter(isUsed)) }
    })
}

const POINT_TITLES = ['batch', 'acks', 'codec', 'varied'] as const

function pointCells({ settings }: ClusterBenchmark, result: ThroughputResult): readonly string[] {
  return [sizeName(result.shape.batchBytes), result.acks, result.shape.codec, variationOf(settings, result) ?? '']
}

function throughputTable(benchmark: ClusterBenchmark): BenchTable {
  const rows = benchmark.throughput.map((result) => [
    ...[result.target, ...pointCells(benchmark, result), ...writeCells(result)],
    cell(result.consumeRecords && megabytesOf(result.consumeRecords, result), digits, result.consumeGeneratorBusy),
    ratioText(result.compressionRatio),
  ])
  return { title: 'Throughput', titles: ['target', ...POINT_TITLES, ...WRITE_TITLES, 'read MB/s', 'compression'], rows }
}

const WRITE_TITLES = ['runs', 'records/s', 'written MB/s', 'CPU s/GB', 'memory MB'] as const

function writeCells(result: ThroughputResult): readonly string[] {
  const { produceRecords, cpuSecondsPerGigabyte, residentBytes, generatorBusy } = result
  return [
    ...[
      String(produceRecords.runs.length),
      rate(scaled(produceRecords).median),
      cell(written(result), digits, generatorBusy),
    ],
    ...[figureCell(cpuSecondsPerGigabyte), residentBytes === undefined ? '–' : digits(residentBytes / 1e6)],
  ]
}

function sustainedTable({ sustained }: ClusterBenchmark): BenchTable {
  const rows = sustained.map((each) => [
    ...[each.target, sizeName(each.shape.batchBytes), each.shape.codec, rate(each.recordsPerSecond)],
    `${isGeneratorLimit(each.generatorBusy) ? '* ' : ''}${digits(sustainedMegabytes(each))}`,
    digits(sentMegabytes(each)),
    ...[digits(each.tookMs / 1_000), digits(each.bytes / 1e9), each.reachedDisk ? 'yes' : 'not seen'],
  ])
  const titles = [
    'target',
    'batch',
    'codec',
    'records/s',
    'MB/s before compression',
    'MB/s sent',
    'seconds',
    'GB sent',
    'on the disk',
  ]
  return { title: 'Sustained rate', titles, rows }
}

function ratioTable(benchmark: ClusterBenchmark): BenchTable {
  const [first = '', second] = benchmark.targets
  const pairs = isFair(benchmark) ? pairsOf(benchmark.throughput, first, second) : []
  const rows = pairs.map(([mine, theirs]) => {
    const [write, cpu, read] = (['produceRecords', 'cpuSecondsPerGigabyte', 'consumeRecords'] as const).map((figure) =>
      ratioOf(mine[figure], theirs[figure]),
    )
    const busy = (field: 'generatorBusy' | 'consumeGeneratorBusy') => Math.max(mine[field] ?? 0, theirs[field] ?? 0)
    return [
      ...[
        ...pointCells(benchmark, mine),
        cell(write, ratioText, busy('generatorBusy')),
        write === undefined ? '–' : differenceOf(write),
      ],
      ...[cell(cpu, ratioText), cell(read, ratioText, busy('consumeGeneratorBusy'))],
    ]
  })
  return {
    title: `${first} / ${second}`,
    titles: [...POINT_TITLES, 'write rate', 'verdict', 'CPU per GB', 'read rate'],
    rows,
  }
}

function tailTable({ tail }: ClusterBenchmark): BenchTable {
  const rows = tail.map((result) => [
    ...[result.target, sizeName(result.shape.batchBytes), result.acks, rate(scaled(result.records).median)],
    cell(megabytesOf(result.records, result), digits, result.generatorBusy),
  ])
  return {
    title: 'Reading at the tail while producing',
    titles: ['target', 'batch', 'acks', 'records/s', 'MB/s'],
    rows,
  }
}

function replicationTable({ replication }: ClusterBenchmark): BenchTable {
  const rows = replication.map((each) => [
    each.target,
    String(each.brokers),
    String(each.replicas),
    each.acks,
    ...writeCells(each),
  ])
  return { title: 'Replicas and acks', titles: ['target', 'brokers', 'replicas', 'acks', ...WRITE_TITLES], rows }
}

function codecTable({ codecs }: ClusterBenchmark): BenchTable {
  const rows = codecs.map((each) => [
    ...[each.shape.codec, sizeName(each.shape.batchBytes)],
    ...[each.compressCpuSecondsPerGigabyte, each.decompressCpuSecondsPerGigabyte].map(figureCell),
  ])
  return { title: 'CPU seconds per GB in the client', titles: ['codec', 'batch', 'compress', 'decompress'], rows }
}

function transactionTable({ transactions }: ClusterBenchmark): BenchTable {
  const rows = transactions.map((each) => [
    each.target,
    String(each.recordsEach),
    cell(scaled(each.transactions), rate, each.generatorBusy),
  ])
  return { title: 'Transactions', titles: ['target', 'records each', 'transactions/s'], rows }
}

function batchingTable({ batching }: ClusterBenchmark): BenchTable {
  const rows = batching.map((each) => [
    ...[each.target, each.producer.client, codingName({ ...each.producer, codec: each.shape.codec })],
    ...[sizeName(each.shape.batchBytes), String(each.lingerMs), digits(each.recordsPerBatch)],
    ...latencyCells(each),
  ])
  return {
    title: 'Latency by batch size and linger time, in ms',
    titles: ['target', 'batched as', 'codec', 'batch', 'linger', 'records', ...LATENCY_TITLES],
    rows,
  }
}

function loadTable({ latency, fixedRate = [] }: ClusterBenchmark): BenchTable {
  const rows = [...latency, ...fixedRate].map((each) => [
    ...[each.target, sizeName(each.shape.batchBytes), rate(each.offeredPerSecond)],
    ...latencyCells(each),
  ])
  return { title: 'Latency by load, in ms', titles: ['target', 'batch', 'records/s', ...LATENCY_TITLES], rows }
}

const LATENCY_TITLES = ['kept up', 'ack p50', 'p99', 'end-to-end p50', 'p99', 'generator late p99'] as const

function latencyCells({ keptUp, publish, endToEnd, delay }: OpenLoopResult): readonly string[] {
  const percentiles = [publish, endToEnd].flatMap((figures) => [
    percentileOf(figures, 'p50'),
    percentileOf(figures, 'p99'),
  ])
  const late = percentileOf(delay, 'p99')
  return [
    keptUp ? 'yes' : 'no',
    ...percentiles.map((each) => (each === undefined ? '–' : withInterval(each, digits))),
    late === undefined ? '–' : digits(late.median),
  ]
}

function figureCell(figure: Summary | undefined): string {
  return cell(figure && scaled(figure), digits)
}

export function cell(figure: Interval | undefined, text: (value: number) => string, generatorBusy?: number): string {
  if (figure === undefined) return '–'
  return `${isVague(figure) ? '? ' : ''}${isGeneratorLimit(generatorBusy) ? '* ' : ''}${withInterval(figure, text)}`
}
