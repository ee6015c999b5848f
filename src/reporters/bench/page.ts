/**
 * The page of a benchmark: the main finding as its headline, three overview charts, and collapsed sections for the
 * machine, the method, more charts, tables of all results, and limitations.
 */

import type { ClusterBenchmark } from '../../bench/cluster/cluster-benchmark.ts'
import { basePoint } from '../../bench/cluster/sweep-points.ts'
import { benchFindings } from './findings.ts'
import { percentile, TAIL_TITLES, THROUGHPUT_TITLES, tailCells, throughputCells } from './tables.ts'
import { pointName, rate, ratioText } from './words.ts'
import { counted, duration, grouped } from '../figures.ts'
import { furtherCharts, mainCharts } from './questions/question.ts'
import { chartRow, list, machineRows, table } from '../html/bench-parts.ts'
import { pictureStyle } from '../html/chart-style.ts'
import { escapeHtml, prose } from '../html/html.ts'
import { WITHOUT_CHARTS } from '../html/load-d3.ts'
import { definitions, folded, pageFrame } from '../html/page-frame.ts'
import type { DrawValues } from '../html/value-chart.ts'

const PICTURE_WIDTH = 720

/** Returns the first chart as a standalone SVG on white, or undefined if there is none. */
export function benchPicture(benchmark: ClusterBenchmark, draw: DrawValues): string | undefined {
  const [first] = mainCharts(benchmark)
  if (first === undefined) return undefined
  const svg = draw(first.chart, PICTURE_WIDTH)
  const style = `<style>${pictureStyle}</style><rect width="100%" height="100%" fill="#fff"/>`
  const named = svg.includes('xmlns=') ? svg : svg.replace('<svg ', '<svg xmlns="http://www.w3.org/2000/svg" ')
  return `${named.replace(/<svg [^>]*>/, (start) => start + style)}\n`
}

/** Returns the HTML. If `draw` is undefined, it has no charts and the tables are expanded. */
export function benchPage(benchmark: ClusterBenchmark, draw: DrawValues | undefined): string {
  const [headline = '', ...others] = benchFindings(benchmark)
  const { settings } = benchmark
  return pageFrame(`samsa bench: ${headline}`, [
    `<h1>${prose(headline)}</h1>`,
    `<p class="soft">${prose(methodSentence(benchmark))}</p>`,
    benchmark.wasInterrupted ? '<p class="warning">Interrupted: some runs are missing.</p>' : '',
    draw === undefined ? `<p>${escapeHtml(WITHOUT_CHARTS)}</p>` : chartRow(mainCharts(benchmark), draw),
    folded('Method and machine', [methodCard(benchmark)]),
    folded('Limitations', [limits(benchmark)]),
    folded('More findings', [list(others)]),
    folded('More charts', [chartRow(furtherCharts(benchmark), draw)]),
    folded(
      'All results',
      [
        table(
          'Throughput',
          THROUGHPUT_TITLES,
          benchmark.throughput.map((result) => throughputCells(settings, result)),
        ),
        tailTable(benchmark),
        ratioTable(benchmark),
        latencyTable(benchmark),
      ],
      draw === undefined,
    ),
  ])
}

/** Summarises the method, for readers of the charts. */
function methodSentence({ settings, targets, machine }: ClusterBenchmark): string {
  const { acks, shape } = basePoint(settings)
  const by = acks === 'all' ? 'all in-sync replicas' : 'the leader'
  const who = targets.length > 1 ? `${targets.join(' and ')}, measured in turns on` : 'On'
  // Omits the operating system, which the machine section names.
  const processor = machine.machine.split(', ').slice(0, 2).join(', ')
  const runs =
    settings.repeats > 1
      ? `the median of ${counted(settings.repeats, 'run')}, with lines from the slowest to the fastest`
      : 'one run of each'
  return `${who} one machine (${processor}) that also generates the load. Records of ${grouped(shape.recordBytes)} B, acknowledged by ${by}; ${runs}.`
}

function methodCard(benchmark: ClusterBenchmark): string {
  const { repeats, measureMs, warmUpMs, partitions, producers, inFlight, recordBytes } = benchmark.settings
  return definitions([
    ...machineRows(benchmark),
    [
      'runs',
      `${repeats} of each point, interleaved; ${duration(measureMs)} each after ${duration(warmUpMs)} of warm-up`,
    ],
    [
      'load',
      `${partitions[0]} partitions, ${producers[0]} producer connections, ${inFlight} single-batch requests in flight on each; records of ${grouped(recordBytes[0]!)} B, distinct JSON events of an online shop`,
    ],
  ])
}

function tailTable({ tail }: ClusterBenchmark): string {
  return tail.length === 0 ? '' : table('Reading at the tail while producing', TAIL_TITLES, tail.map(tailCells))
}

function ratioTable({ ratios, targets, settings }: ClusterBenchmark): string {
  if (ratios.length === 0) return ''
  const rows = ratios.map((result) => [
    ...[result.what, pointName(settings, result), ratioText(result.ratio.median)],
    `${ratioText(result.ratio.low)}–${ratioText(result.ratio.high)} (${Math.round(result.ratio.confidence * 100)} %)`,
    result.difference,
  ])
  return table(`${targets[0]} by ${targets[1]}`, ['', 'point', 'ratio', 'interval of the median', 'verdict'], rows)
}

function latencyTable({ latency }: ClusterBenchmark): string {
  if (latency.length === 0) return ''
  const rows = latency.map(({ target, offeredPerSecond, keptUp, publish, endToEnd, delay }) => [
    ...[target, rate(offeredPerSecond), keptUp ? 'yes' : 'no'],
    ...(['p50', 'p99', 'p99.9'] as const).map((name) => percentile(publish, name)),
    ...(['p50', 'p99', 'p99.9'] as const).map((name) => percentile(endToEnd, name)),
    percentile(delay, 'p99'),
  ])
  const titles = [
    'target',
    'offered records/s',
    'kept up',
    'publish p50',
    'p99',
    'p99.9',
    'end to end p50',
    'p99',
    'p99.9',
    'generator late p99',
  ]
  return table('Latency at offered load', titles, rows)
}

function limits({ failures }: ClusterBenchmark): string {
  const lines = [
    'If other programs compete for the processors, a multithreaded broker gets a larger share than a single-threaded one, and the ratios mostly reflect the scheduler.',
    'The load generator and the brokers share one machine and connect over loopback, so every broker gets only the processor time that the generator leaves.',
    'One replica, no TLS; nothing is synced before it is acknowledged, as in Kafka: the page cache takes the writes.',
    'MiB and GB are of records before compression. The records are synthetic JSON events with few words and many numbers; other data compresses differently.',
    'Each request has one batch, encoded before the run. Clients that combine batches of several partitions in one request do better with small batches.',
    'Throughput is measured in a closed loop, so it says nothing about waiting times. Latency is measured in an open loop, from the time each record was due. A percentile is reported only if at least ten samples exceed it.',
    'Acknowledged records were read back and compared by count, offset and checksum; a run with a mismatch has no result. The minimal path stores nothing and cannot be read.',
    'Runs last about a second, so they show neither a saturated disk cache nor a heap that fills over minutes.',
    ...failures.map((failure) => `No result: ${failure}.`),
  ]
  return list(lines)
}
