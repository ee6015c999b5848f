/**
 * Tells whether the machine ran at another speed in the second of two benchmarks, as shared machines do.
 *
 * The codecs are measured in the load generator, so their CPU time does not depend on the broker.
 */

import { medianOf } from '../figures/statistics.ts'
import { type Figure, figureKey, MEASURES, type Measure } from './figure.ts'

const UNTIMED: readonly Measure[] = ['load served', 'memory', 'compression ratio']

/**
 * How many times as long the same work took in the second benchmark, or undefined without figures of codecs. It is a median, because a
 * change of one codec is not the machine's.
 */
export function slowdownOf(before: readonly Figure[], after: readonly Figure[]): number | undefined {
  const ratios = before
    .filter(({ measure }) => measure === 'codec CPU')
    .flatMap((figure) => {
      const other = after.find((each) => figureKey(each) === figureKey(figure))
      return other === undefined ? [] : medianOf(other.runs) / medianOf(figure.runs)
    })
    .filter((ratio) => ratio > 0 && ratio < Infinity)
  return ratios.length === 0 ? undefined : medianOf(ratios)
}

/** The figure as it would be without that slowdown, if it follows the machine's speed. */
export function withoutSlowdown(figure: Figure, slowdown: number): Figure {
  const { measure, runs, pooled } = figure
  if (UNTIMED.includes(measure)) return figure
  const isCost = MEASURES.some((each) => each.name === measure && each.isCost)
  const scaled = (value: number): number => (isCost ? value / slowdown : value * slowdown)
  const bounds = pooled?.bounds && ([scaled(pooled.bounds[0]), scaled(pooled.bounds[1])] as const)
  return {
    ...figure,
    runs: runs.map(scaled),
    ...(pooled && { pooled: { ...pooled, estimate: scaled(pooled.estimate), bounds } }),
  }
}
