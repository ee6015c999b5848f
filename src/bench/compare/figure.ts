/** The figures of a saved benchmark, in the form in which they are compared. */

import type { SweepPoint } from '../cluster/cluster-benchmark.ts'
import { pointKey } from '../cluster/sweep-points.ts'

/**
 * More is worse for a cost, and better for the others. A noisy measure has dozens of figures from a few short runs. One of their
 * 95 % intervals would often lie beyond the threshold by chance, so the intervals from their runs are made twice as wide.
 */
export const MEASURES = [
  { name: 'produce', isCost: false, isNoisy: false },
  { name: 'catch-up read', isCost: false, isNoisy: false },
  { name: 'tail read', isCost: false, isNoisy: false },
  { name: 'transactions', isCost: false, isNoisy: false },
  { name: 'load served', isCost: false, isNoisy: false },
  { name: 'load latency', isCost: true, isNoisy: true },
  { name: 'batching latency', isCost: true, isNoisy: true },
  { name: 'produce CPU', isCost: true, isNoisy: false },
  { name: 'read CPU', isCost: true, isNoisy: true },
  { name: 'memory', isCost: true, isNoisy: false },
  { name: 'compression ratio', isCost: false, isNoisy: false },
  { name: 'codec CPU', isCost: true, isNoisy: true },
] as const
export type Measure = (typeof MEASURES)[number]['name']

/** The value of a figure over all rounds. */
export interface PooledValue {
  readonly estimate: number
  /** Its 95 % confidence interval. */
  readonly bounds?: readonly [low: number, high: number] | undefined
  /** Without bounds, two results are assumed to differ by up to this factor by chance. */
  readonly noiseFactor: number
}

/** One measure at one point. */
export interface Figure {
  readonly measure: Measure
  readonly point: SweepPoint
  /** What else identifies it, such as its percentile. The figures of the main sweeps have none. */
  readonly detail?: string | undefined
  /** Its value in each round. May be empty if there is a pooled value. */
  readonly runs: readonly number[]
  /** It is compared if either result has too few runs. */
  readonly pooled?: PooledValue
  /** Whether the broker did not keep up with the offered load. */
  readonly fellBehind?: boolean
  /** Whether the other benchmark was asked to measure it too, and could have. */
  readonly isExpected: boolean
}

/** Equal for the same figure of two benchmarks. */
export function figureKey({ measure, point, detail }: Figure): string {
  return [measure, pointKey(point), detail].join()
}
