/** The comparison of two saved benchmarks, for a terminal. */

import { aligned } from '../../render/columns.ts'
import { counted } from '../../render/figures.ts'
import type { SweepPoint } from '../cluster/cluster-benchmark.ts'
import {
  type Change,
  type ComparedFigure,
  type ComparedMeasure,
  type Comparison,
  isRegression,
  isUndecided,
} from '../compare/compare-results.ts'
import type { Measure } from '../compare/figure.ts'
import { medianOf } from '../figures/statistics.ts'
import { type Trouble, worstFirst } from '../verdict/verdict.ts'
import { listed, ratioText, sizeName } from './units.ts'

const TITLES = [
  'measure',
  'batch',
  'acks',
  'codec',
  'record',
  'partitions',
  'producers',
  'detail',
  'after/before',
  '95 % interval',
  '',
]
const SUMMARY_TITLES = [
  'measure',
  'figures',
  'regressions',
  'undecided',
  'everywhere',
  'typical figure',
  'noisiest figure',
]
/** A larger ratio comes from a figure of zero. */
const RATIO_MAX = 1e6

/** Every figure, what each measure could have shown, the verdict, and what it does not cover. `failures` are the new ones. */
export function comparisonLines(
  { thresholdPercent, measures, unmatched }: Comparison,
  failures: readonly string[],
  troubles: readonly Trouble[],
): readonly string[] {
  const figures = measures.flatMap((measure) => measure.figures)
  const count = (wanted: Change): number => figures.filter(({ change }) => change === wanted).length
  const regressions = figures.filter(isRegression).length
  const open = figures.filter(isUndecided)
  const headline = regressions === 0 ? 'No proven regression' : counted(regressions, 'regression')
  const lines = [
    ...aligned([TITLES, ...measures.flatMap(({ name, figures }) => figures.map((figure) => cellsOf(name, figure)))]),
    '',
    'The last three columns give the smallest loss that these results could have shown, everywhere or in one figure:',
    ...aligned([SUMMARY_TITLES, ...measures.map(summaryOf)]),
    '',
    worstFirst(troubles)
      .map((sentence) => `${sentence} `)
      .join('') +
      `${headline} beyond ${thresholdPercent} % in ${counted(figures.length, 'figure')}: ` +
      `${count('improvement')} improved, ${count('within threshold')} within the threshold, ${open.length} undecided.`,
    ...measures.flatMap((measure) => suspicionOf(measure, thresholdPercent)),
  ]
  if (open.length > 0)
    lines.push('An undecided figure may hide a regression. More --repeats and --seconds narrow its interval.')
  for (const [side, own] of Object.entries(unmatched)) {
    const names = listed([...new Set(own.map(({ measure }) => measure))])
    if (own.length > 0) lines.push(`Not compared: ${counted(own.length, 'figure')} measured only ${side} (${names}).`)
  }
  if (count('missing') > 0)
    lines.push(
      `MISSING: the second benchmark was asked for ${counted(count('missing'), 'figure')} that only the first has.`,
    )
  return [...lines, ...failures.map((failure) => `FAILED only after: ${failure}`)]
}

/** Names a measure that looks worse than the threshold as a whole, although none of its figures proves it. */
function suspicionOf({ name, figures }: ComparedMeasure, thresholdPercent: number): readonly string[] {
  const losses = figures.flatMap(({ loss }) => loss ?? [])
  if (figures.some(isRegression) || losses.length === 0) return []
  const percent = Math.round(medianOf(losses) * 100)
  return percent > thresholdPercent
    ? [`Suspected: ${name} is typically ${percent} % worse, but the runs vary too much to prove it.`]
    : []
}

function summaryOf({ name, isCost, figures }: ComparedMeasure): readonly string[] {
  const lossesOf = (some: readonly ComparedFigure[]) => some.flatMap(({ visibleLoss }) => visibleLoss ?? [])
  const single = lossesOf(figures.filter(({ point }) => point !== undefined))
  const losses = single.length === 0 ? [] : [Math.min(...lossesOf(figures)), medianOf(single), Math.max(...single)]
  return [
    name,
    ...[figures, figures.filter(isRegression), figures.filter(isUndecided)].map(({ length }) => String(length)),
    ...losses.map((loss) => lossText(loss, isCost)),
  ]
}

function lossText(loss: number, isCost: boolean): string {
  return loss > 1 ? `${factorText(1 + loss)} times` : `${Math.ceil(loss * 100)} % ${isCost ? 'more' : 'less'}`
}

function factorText(ratio: number): string {
  return ratio > RATIO_MAX ? '∞' : ratioText(ratio)
}

function cellsOf(measure: Measure, figure: ComparedFigure): readonly string[] {
  const { point, detail = '', ratio, change } = figure
  return [
    measure,
    ...(point === undefined ? ['all points', '', '', '', '', ''] : pointCells(measure, point)),
    detail,
    ...(ratio === undefined
      ? ['–', '–']
      : [
          factorText(ratio.median),
          `${ratio.confidence === 0 ? 'assumed ' : ''}${factorText(ratio.low)}–${factorText(ratio.high)}`,
        ]),
    isRegression(figure) ? change.toUpperCase() : change,
  ]
}

function pointCells(measure: Measure, { shape, acks, partitions, producers }: SweepPoint): readonly string[] {
  return [
    measure === 'transactions' ? '' : sizeName(shape.batchBytes),
    acks,
    shape.codec,
    `${shape.recordBytes} B`,
    String(partitions),
    String(producers),
  ]
}
