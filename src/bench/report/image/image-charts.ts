/** The charts of a metadata image benchmark, each with a one-sentence summary. */

import type { ChartSeries } from '../../../render/chart-marks.ts'
import { grouped } from '../../../render/figures.ts'
import type { Summary } from '../../figures/statistics.ts'
import type { ImageBenchmark, ImageResult } from '../../image/image-benchmark.ts'
import { imageSteps } from '../../image/image-benchmark.ts'
import type { BenchChart } from '../page-parts.ts'
import { digits } from '../units.ts'
import { HOLD_MS_MAX } from './image-findings.ts'

/** Returns the charts for which there are results. */
export function imageCharts(benchmark: ImageBenchmark): readonly BenchChart[] {
  return [holdChart(benchmark), timeChart(benchmark), memoryChart(benchmark)].filter(
    ({ chart }) => chart.series.length > 0,
  )
}

function holdChart(benchmark: ImageBenchmark): BenchChart {
  const series = bySetup(benchmark, (result) => worst(result))
  const most = Math.max(0, ...series.flatMap(({ points }) => points.map(({ high = 0 }) => high)))
  const where = most <= HOLD_MS_MAX ? 'below' : 'above'
  return {
    title: 'How long the event loop was blocked',
    chart: {
      alt: `The longest block in any step of any run is ${digits(most)} ms of processor time, ${where} the ${HOLD_MS_MAX} ms that are allowed (dotted).`,
      xLabel: 'partitions',
      yLabel: 'milliseconds of processor time',
      series,
      reference: HOLD_MS_MAX,
    },
  }
}

/** The step of a result that blocked the event loop longest. */
function worst({ steps }: ImageResult): Summary | undefined {
  const held = imageSteps.flatMap((step) => steps[step].longestCpuMs ?? [])
  return held.length === 0 ? undefined : held.reduce((one, other) => (other.high > one.high ? other : one))
}

function timeChart(benchmark: ImageBenchmark): BenchChart {
  const [setup] = benchmark.setups
  const own = benchmark.results.filter((result) => result.setup === setup?.name)
  // Steps use the colours that follow those of the setups.
  const series = imageSteps.flatMap((step, index): ChartSeries[] => {
    const thing = benchmark.setups.length + index
    const points = own.map((result) => pointOf(result, result.steps[step].ms, 1_000 / result.partitions))
    return points.length === 0 ? [] : [{ name: step, thing, points }]
  })
  return {
    title: `Time per partition, ${setup?.name ?? ''}`,
    chart: {
      alt: [...series.map((each) => rangeSentence(each, 'µs per partition')), 'A flat line means linear growth.'].join(
        ' ',
      ),
      xLabel: 'partitions',
      yLabel: 'microseconds per partition',
      series,
    },
  }
}

function memoryChart(benchmark: ImageBenchmark): BenchChart {
  const series = bySetup(benchmark, ({ memory }) => memory?.image)
  return {
    title: 'Image memory per partition',
    chart: {
      alt: series.map((each) => rangeSentence(each, 'bytes per partition')).join(' '),
      xLabel: 'partitions',
      yLabel: 'bytes per partition',
      series,
    },
  }
}

function bySetup(
  { setups, results }: ImageBenchmark,
  figureOf: (result: ImageResult) => Summary | undefined,
): readonly ChartSeries[] {
  return setups.flatMap(({ name }, thing): ChartSeries[] => {
    const points = results.flatMap((result) => {
      const figure = result.setup === name ? figureOf(result) : undefined
      return figure === undefined ? [] : [pointOf(result, figure)]
    })
    return points.length === 0 ? [] : [{ name, thing, points }]
  })
}

function pointOf({ partitions }: ImageResult, { median, low, high }: Summary, factor = 1) {
  return { x: partitions, y: median * factor, low: low * factor, high: high * factor }
}

function rangeSentence({ name, points }: ChartSeries, unit: string): string {
  const first = points[0]!
  const last = points.at(-1)!
  return `${name}: ${digits(first.y)} ${unit} at ${grouped(Number(first.x))} partitions, ${digits(last.y)} at ${grouped(Number(last.x))}.`
}
