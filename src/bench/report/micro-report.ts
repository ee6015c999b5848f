/** The table and the headline of `samsa bench --micro`. */

import { columnsText } from '../../render/columns.ts'
import { counted, duration } from '../../render/figures.ts'
import type { MicroBenchmark } from '../run-benchmarks.ts'
import { failedRunTroubles, otherWorkTroubles, type Verdict, verdictOf } from '../verdict/verdict.ts'
import { digits, rate } from './units.ts'

const GIBIBYTE = 2 ** 30
/** Figures are padded to this width, so that they are right-aligned. */
const FIGURE_WIDTH = 10

export function microVerdict({ results, failures, wasInterrupted, otherCpuShare }: MicroBenchmark): Verdict {
  const troubles = [
    ...failedRunTroubles(failures, wasInterrupted),
    ...otherWorkTroubles(otherCpuShare, 'the rates may be too low'),
  ]
  const figures = `${counted(results.length, 'measurement')} of samsa's own code, on one core and without a broker.`
  return verdictOf(troubles, [results.length === 0 ? 'Nothing was measured.' : figures])
}

export function microText(benchmark: MicroBenchmark): string {
  const { machine, memoryBytes, node } = benchmark.machine
  const { runsMin, measureMs } = benchmark.settings
  const right = (text: string): string => text.padStart(FIGURE_WIDTH)
  const rows = benchmark.results.map(({ name, unit, medianUs, unitsPerSecond, deviationPercent, compressionRatio }) => [
    name,
    right(digits(medianUs)),
    Math.round(deviationPercent),
    unit === 'bytes' ? `${right(digits(unitsPerSecond / 1e6))} MB` : `${right(rate(unitsPerSecond))} ${unit}`,
    compressionRatio === undefined ? '' : `${compressionRatio.toFixed(1)} times smaller`,
  ])
  return [
    microVerdict(benchmark).headline,
    `Machine: ${machine}, ${Math.round(memoryBytes / GIBIBYTE)} GiB, Node ${node}`,
    '',
    columnsText(['measurement', right('µs each'), '± %', right('per second'), ''], rows),
    `Each figure is the median of at least ${runsMin} runs and ${duration(measureMs)}, and ± is the median deviation.`,
    'Codecs count uncompressed bytes.\n',
  ].join('\n')
}
