/** Compares the first target with the second: the ratio of their rates in each repeat, and the verdict over all repeats. */

import { differenceOf, medianInterval } from '../figures/statistics.ts'
import type { RatioResult, SweepPoint } from './cluster-benchmark.ts'
import type { RunRates } from '../sweeps/throughput-sweep.ts'

/** Returns the ratios of every point for which both targets have figures. */
export function compareTargets(rates: readonly RunRates[], first: string, second: string): readonly RatioResult[] {
  const points = [...new Set(rates.map(({ point }) => point))]
  return points.flatMap((point) =>
    (['produce', 'consume'] as const).flatMap((what) => ratioOf(rates, point, what, first, second)),
  )
}

function ratioOf(
  rates: readonly RunRates[],
  point: SweepPoint,
  what: 'produce' | 'consume',
  first: string,
  second: string,
): readonly RatioResult[] {
  const of = (target: string) => rates.filter((each) => each.point === point && each.target === target)
  const others = of(second)
  const ratios = of(first).flatMap((one) => {
    const other = others.find(({ repeat }) => repeat === one.repeat)
    const mine = one[what]
    const theirs = other?.[what]
    return mine === undefined || theirs === undefined || theirs === 0 ? [] : [mine / theirs]
  })
  if (ratios.length === 0) return []
  const ratio = medianInterval(ratios)
  return [{ what, ...point, ratio, difference: differenceOf(ratio) }]
}
