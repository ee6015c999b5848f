/** The comparison of two saved benchmarks, for a terminal. */

import type { SweepPoint } from '../../bench/cluster/cluster-benchmark.ts'
import type { Change, ComparedFigure, Comparison } from '../../bench/cluster/compare-results.ts'
import { counted } from '../figures.ts'
import { aligned } from './tables.ts'
import { ratioText, sizeName } from './words.ts'

const TITLES = [
  'measure',
  'batch',
  'acks',
  'codec',
  'record',
  'partitions',
  'producers',
  'after/before',
  '95 % interval',
  '',
]

/** The table, then the verdict, and what it does not cover. */
export function comparisonLines({ thresholdPercent, figures, unmatched }: Comparison): readonly string[] {
  const count = (wanted: Change): number => figures.filter(({ change }) => change === wanted).length
  const [regressions, open] = [count('regression'), count('undecided') + count('too few runs')]
  const headline = regressions === 0 ? 'No proven regression' : counted(regressions, 'regression')
  const lines = [
    ...aligned([TITLES, ...figures.map(cellsOf)]),
    '',
    `${headline} beyond ${thresholdPercent} % in ${counted(figures.length, 'figure')}: ` +
      `${count('improvement')} improved, ${count('within threshold')} within the threshold, ${open} undecided.`,
  ]
  if (open > 0)
    lines.push(
      'An undecided figure may hide a regression. More --minutes with a smaller --precision narrow its interval.',
    )
  for (const [side, series] of Object.entries(unmatched)) {
    if (series.length > 0) lines.push(`Not compared: ${counted(series.length, 'figure')} measured only ${side}.`)
  }
  return lines
}

function cellsOf({ measure, point, ratio, change }: ComparedFigure): readonly string[] {
  return [
    measure,
    ...(point === undefined ? ['all points', '', '', '', '', ''] : pointCells(point)),
    ...(ratio === undefined
      ? ['–', '–']
      : [ratioText(ratio.median), `${ratioText(ratio.low)}–${ratioText(ratio.high)}`]),
    change === 'regression' ? 'REGRESSION' : change,
  ]
}

function pointCells({ shape, acks, partitions, producers }: SweepPoint): readonly string[] {
  return [
    sizeName(shape.batchBytes),
    acks,
    shape.codec,
    `${shape.recordBytes} B`,
    String(partitions),
    String(producers),
  ]
}
