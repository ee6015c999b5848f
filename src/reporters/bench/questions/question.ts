/**
 * The charts of a benchmark, each with a one-sentence summary. A broker has the same colour in all of them. The first
 * three are the overview, and the others are details.
 */

import type {
  ClusterBenchmark,
  LatencyFigures,
  LatencyResult,
  ThroughputResult,
} from '../../../bench/cluster/cluster-benchmark.ts'
import { basePoint, variationOf } from '../../../bench/cluster/sweep-points.ts'
import type { Summary } from '../../../bench/figures/statistics.ts'
import { rate, sizeName } from '../words.ts'
import type { ChartPoint, ChartSeries } from '../../html/chart-marks.ts'
import type { ValueChart } from '../../html/value-chart.ts'

/** A chart and its heading. */
export interface BenchChart {
  readonly title: string
  readonly chart: ValueChart
}

const THOUSAND = 1_000
/** The colour of the minimal path, whether or not there is a second target. */
const MINIMAL_PATH = 2

/** The overview: throughput by batch size and by codec, and latency by load, if they were measured. */
export function mainCharts(benchmark: ClusterBenchmark): readonly BenchChart[] {
  return drawable([sizeChart(benchmark), codecChart(benchmark), ...latencyCharts(benchmark).slice(0, 1)])
}

/** The detail charts. */
export function furtherCharts(benchmark: ClusterBenchmark): readonly BenchChart[] {
  const { settings } = benchmark
  const plain = ofCodec(benchmark, settings.codecs[0]!)
  return drawable([
    sweepChart(benchmark, plain, 'Records written, compared with the minimal path', inThousands(produced)),
    sweepChart(benchmark, plain, 'Records read from the start', inThousands(consumed)),
    ...settings.codecs.slice(1).map((codec) => {
      return sweepChart(benchmark, ofCodec(benchmark, codec), `Records written with ${codec}`, inThousands(produced))
    }),
    sweepChart(benchmark, plain, 'Processor time per gigabyte written', {
      yLabel: 'seconds, logarithmic scale',
      isLogarithmic: true,
      figureOf: (one) => one.cpuSecondsPerGigabyte,
      inWords: (value) => String(Number(value.toPrecision(2))),
      unit: ' seconds',
    }),
    ...latencyCharts(benchmark).slice(1),
  ])
}

function drawable(charts: readonly BenchChart[]): readonly BenchChart[] {
  return charts.filter(({ chart }) => chart.series.length > 0)
}

function sizeChart(benchmark: ClusterBenchmark): BenchChart {
  const { codecs, acks } = benchmark.settings
  const own = ofCodec(benchmark, codecs[0]!).filter((each) => isTarget(benchmark, each) && each.acks === acks.at(-1))
  return sweepChart(benchmark, own, 'Records written, by batch size', inThousands(produced))
}

function codecChart(benchmark: ClusterBenchmark): BenchChart {
  const { settings, targets, throughput } = benchmark
  const base = basePoint(settings)
  const own = throughput.filter((each) => {
    return (
      each.acks === base.acks &&
      each.shape.batchBytes === base.shape.batchBytes &&
      variationOf(settings, each) === undefined
    )
  })
  const series = targets.flatMap((target, thing): ChartSeries[] => {
    const points = own.flatMap((each) => (each.target === target ? pointOf(each.shape.codec, produced(each)) : []))
    return points.length === 0 ? [] : [{ name: target, thing, points }]
  })
  const size = sizeName(base.shape.batchBytes)
  const alt = series.map(({ name, points }) => {
    const clauses = points.map(({ x, y }, index) => {
      const how = x === 'none' ? 'uncompressed' : `with ${x}`
      return `${rate(y * THOUSAND)}${index === 0 ? ' per second' : ''} ${how}`
    })
    return `${name}: ${clauses.join(', ')}.`
  })
  return {
    title: 'Records written, by compression',
    chart: {
      alt: alt.join(' '),
      xLabel: `compression of batches of ${size}`,
      yLabel: 'thousand records per second',
      places: settings.codecs,
      hasBars: true,
      series: settings.codecs.length > 1 ? series : [],
    },
  }
}

/** How one metric of the sweep is drawn and described. */
interface SweepFigure {
  readonly yLabel: string
  readonly isLogarithmic?: boolean
  readonly figureOf: (result: ThroughputResult) => Summary | undefined
  /** The value without its unit. */
  readonly inWords: (value: number) => string
  readonly unit: string
}

const produced = ({ produceRecords }: ThroughputResult): Summary => scaled(produceRecords, 1 / THOUSAND)
const consumed = ({ consumeRecords }: ThroughputResult): Summary | undefined =>
  consumeRecords && scaled(consumeRecords, 1 / THOUSAND)

function inThousands(figureOf: SweepFigure['figureOf']): SweepFigure {
  const inWords = (value: number): string => rate(value * THOUSAND)
  return { yLabel: 'thousand records per second', figureOf, inWords, unit: ' per second' }
}

/** One line for each target and acks setting. */
function sweepChart(
  { settings, targets }: ClusterBenchmark,
  results: readonly ThroughputResult[],
  title: string,
  { figureOf, inWords, unit, yLabel, isLogarithmic = false }: SweepFigure,
): BenchChart {
  const names = [...new Set(results.map(({ target }) => target))]
  const series = names.flatMap((target) =>
    settings.acks.flatMap((acks, variant): ChartSeries[] => {
      const own = results.filter((each) => each.target === target && each.acks === acks)
      const points = own.flatMap((each) => pointOf(sizeName(each.shape.batchBytes), figureOf(each)))
      const isOnly = results.every((each) => each.acks === acks)
      const name = isOnly ? target : `${target}, acks=${acks}`
      const thing = targets.includes(target) ? targets.indexOf(target) : MINIMAL_PATH
      return points.length === 0 ? [] : [{ name, thing, variant: isOnly ? 0 : variant, points }]
    }),
  )
  const places = settings.batchBytes.filter((bytes) => results.some(({ shape }) => shape.batchBytes === bytes))
  const usual = sizeName(basePoint(settings).shape.batchBytes)
  const alt = series.map(({ name, points }) => {
    const shrunk = points.filter(({ x }, index) => index === 0 || x === usual || index === points.length - 1)
    const clauses = shrunk.map(({ x, y }, index) => {
      return `${inWords(y)}${index === 0 ? unit : ''} ${x === sizeName(0) ? 'with one record per batch' : `at ${x}`}`
    })
    return `${name}: ${clauses.join(', ')}.`
  })
  return {
    title,
    chart: {
      alt: alt.join(' '),
      xLabel: 'batch size',
      yLabel,
      isLogarithmic,
      series,
      places: places.map(sizeName),
    },
  }
}

/** Percentiles in order of preference. Short runs have too few samples for the first. */
function latencyCharts(benchmark: ClusterBenchmark): readonly BenchChart[] {
  return drawable([latencyChart(benchmark, 'p99'), latencyChart(benchmark, 'p50')])
}

const PERCENTILES = {
  p50: { share: 'half of the records', title: 'Median end-to-end latency, by load' },
  p99: { share: '99 of 100 records', title: 'End-to-end latency, by load' },
} as const

function latencyChart({ latency, targets }: ClusterBenchmark, name: keyof typeof PERCENTILES): BenchChart {
  const { share, title } = PERCENTILES[name]
  const series = targets.flatMap((target, thing): ChartSeries[] => {
    const points = latency.flatMap((each): ChartPoint[] => {
      const us = percentileOf(each.endToEnd, name)
      if (each.target !== target || us === undefined) return []
      return [{ x: each.offeredPerSecond / THOUSAND, y: us / THOUSAND, isHollow: !each.keptUp }]
    })
    return points.length === 0 ? [] : [{ name: target, thing, points }]
  })
  const isLate = series.some(({ points }) => points.some(({ isHollow }) => isHollow))
  const alt = [
    ...targets.flatMap((target) => latencySentence(target, latency, name, share)),
    ...(isLate ? ['Hollow points: the broker did not keep up, so latency grows with the length of the run.'] : []),
  ]
  return {
    title,
    chart: {
      alt: alt.join(' '),
      xLabel: 'thousand records sent per second',
      isLogarithmic: true,
      series,
      yLabel: `milliseconds for ${share}`,
    },
  }
}

/** Describes the lowest load and the highest sustained one. */
function latencySentence(
  target: string,
  latency: readonly LatencyResult[],
  name: keyof typeof PERCENTILES,
  share: string,
): readonly string[] {
  const own = latency.flatMap((each) => {
    const us = percentileOf(each.endToEnd, name)
    return each.target === target && us !== undefined ? [{ ...each, us }] : []
  })
  const kept = own.filter(({ keptUp }) => keptUp)
  if (own.length === 0) return []
  if (kept.length === 0) return [`${target} kept up with none of these loads.`]
  const clauses = [...new Set([kept[0]!, kept.at(-1)!])].map(({ us, offeredPerSecond }) => {
    return `${shortMilliseconds(us)} at ${rate(offeredPerSecond)} per second`
  })
  return [`${target}: ${share} within ${clauses.join(', within ')}.`]
}

/** Two digits are enough for a time that varies between runs. */
function shortMilliseconds(us: number): string {
  return `${Number((us / THOUSAND).toPrecision(2))} ms`
}

function percentileOf({ percentiles }: LatencyFigures, name: string): number | undefined {
  return percentiles.find((each) => each.name === name)?.us
}

/** The sweep over batch sizes with one codec. */
function ofCodec({ settings, throughput }: ClusterBenchmark, codec: string): readonly ThroughputResult[] {
  return throughput.filter((each) => each.shape.codec === codec && variationOf(settings, each) === undefined)
}

function isTarget({ targets }: ClusterBenchmark, { target }: ThroughputResult): boolean {
  return targets.includes(target)
}

function pointOf(x: string, figure: Summary | undefined): readonly ChartPoint[] {
  return figure === undefined ? [] : [{ x, y: figure.median, low: figure.low, high: figure.high }]
}

function scaled({ median, low, high, runs }: Summary, by: number): Summary {
  return { median: median * by, low: low * by, high: high * by, runs }
}
