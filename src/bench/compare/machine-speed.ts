/**
 * Tells whether the machine ran at another speed in the second of two benchmarks, as shared machines do.
 *
 * The codecs are measured in the load generator, so their CPU time does not depend on the broker.
 */

import { meansOfRounds } from '../figures/estimate.ts'
import { RatioIntervals } from '../figures/ratio-interval.ts'
import { medianOf } from '../figures/statistics.ts'
import { type Figure, figureKey, MEASURES, type Measure } from './figure.ts'

const UNTIMED: readonly Measure[] = ['load served', 'memory', 'compression ratio']

/** How many times as long the same work took in the second benchmark. Undefined unless the runs prove a difference. */
export function slowdownOf(before: readonly Figure[], after: readonly Figure[]): number | undefined {
  const pairs = before
    .filter(({ measure }) => measure === 'codec CPU')
    .map((figure) => [figure.runs, after.find((other) => figureKey(other) === figureKey(figure))?.runs ?? []] as const)
    .filter((pair) => pair.every((runs) => runs.length > 0 && !runs.includes(0)))
  if (pairs.length === 0) return undefined
  const means = (side: 0 | 1) => meansOfRounds(pairs.map((pair) => pair[side]))
  const ratio = new RatioIntervals().of(means(0), means(1))
  if (ratio === undefined || (ratio.low <= 1 && ratio.high >= 1)) return undefined
  // A change of one codec is not the machine's.
  return medianOf(pairs.map(([first, second]) => medianOf(second) / medianOf(first)))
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
