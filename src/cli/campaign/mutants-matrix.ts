/**
 * The summary of `samsa mutants`: for each mutant, which invariant caught it, how quickly, and the size of the shrunk
 * plan.
 */

import { medianOf } from '../../bench/figures/statistics.ts'
import type { HuntOutcome } from '../../campaign/hunt.ts'
import { counted, duration } from '../../render/figures.ts'

/** A mutant and its result. If it has neither an outcome nor an error, its search was interrupted. */
export interface MatrixRow {
  readonly mutant: { readonly name: string }
  readonly outcome?: HuntOutcome
  readonly error?: string
}

/** One line per mutant in the given order, then the medians of the caught mutants. */
export function matrixLines(rows: readonly MatrixRow[]): readonly string[] {
  const width = Math.max(...rows.map(({ mutant }) => mutant.name.length))
  return [...rows.map((row) => `${row.mutant.name.padEnd(width)}  ${resultOf(row)}`), ...medianLines(rows)]
}

function medianLines(rows: readonly MatrixRow[]): readonly string[] {
  const efforts = rows.flatMap(({ outcome }) => (outcome?.caught === undefined ? [] : [outcome.effort]))
  if (efforts.length === 0) return []
  const seeds = Math.ceil(medianOf(efforts.map((effort) => effort.seeds)))
  const wallMs = medianOf(efforts.map((effort) => effort.wallMs))
  return ['', `Median of the caught mutants: ${counted(seeds, 'seed')}, ${duration(wallMs)} in one job.`]
}

function resultOf({ outcome, error }: MatrixRow): string {
  if (error !== undefined) return 'ERROR     the search failed'
  if (outcome === undefined) return 'not finished'
  if (outcome.withoutMutant !== undefined) return `VIOLATED  seed ${outcome.withoutMutant.seed} fails without it`
  if (outcome.caught === undefined) return `SURVIVED  ${counted(outcome.totals.seeds, 'seed')}`
  const { seed, investigation } = outcome.caught
  const { after, violation } = investigation
  const size = `${counted(after.faults, 'fault')}, ${counted(after.operations, 'operation')}`
  const effort = `${counted(outcome.effort.seeds, 'seed')}, ${duration(outcome.effort.wallMs)}`
  return `caught    ${violation.invariant} (seed ${seed}; ${size}), first seen after ${effort}`
}
