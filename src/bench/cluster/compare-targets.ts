/** Compares the first target with the second: the ratio of their rates in each round, and the verdict over all rounds. */

import { estimateOf, pairedRatios } from '../figures/estimate.ts'
import { differenceOf, type Summary } from '../figures/statistics.ts'
import type { RatioResult, ThroughputResult } from './cluster-benchmark.ts'
import { pointKey } from './sweep-points.ts'

/** Returns the ratios of every point for which both targets have figures. */
export function compareTargets(
  results: readonly ThroughputResult[],
  first: string,
  second: string,
): readonly RatioResult[] {
  return pairsOf(results, first, second).flatMap(([mine, theirs]) => {
    const { shape, acks, partitions, producers } = mine
    const figures = [
      ['produce', ratiosOf(mine.produceRecords, theirs.produceRecords)],
      ['consume', ratiosOf(mine.consumeRecords, theirs.consumeRecords)],
    ] as const
    return figures.flatMap(([what, ratios]): RatioResult[] => {
      if (ratios === undefined) return []
      const ratio = estimateOf(ratios)
      return [{ what, shape, acks, partitions, producers, ratio, difference: differenceOf(ratio) }]
    })
  })
}

/** The results of two targets at the same points. */
export function pairsOf(
  results: readonly ThroughputResult[],
  first: string,
  second: string | undefined,
): readonly (readonly [ThroughputResult, ThroughputResult])[] {
  return results.flatMap((mine) => {
    const theirs = results.find((other) => other.target === second && pointKey(other) === pointKey(mine))
    return mine.target === first && theirs !== undefined ? [[mine, theirs] as const] : []
  })
}

/** The ratios round by round. Undefined if a figure is missing or has a run of zero, or if their rounds do not line up. */
export function ratiosOf(mine: Summary | undefined, theirs: Summary | undefined): readonly number[] | undefined {
  if (mine === undefined || theirs === undefined || mine.runs.length !== theirs.runs.length) return undefined
  return mine.low > 0 && theirs.low > 0 ? pairedRatios(mine.runs, theirs.runs) : undefined
}
