/** Which mutants were caught, by what, how soon, and how small the plan is that shows it: a line for each. */

import { medianOf } from '../bench/figures/statistics.ts'
import type { HuntOutcome } from '../campaign/hunt.ts'
import { counted, duration } from '../reporters/figures.ts'

/** A mutant and what became of it; without an outcome or an error it was not hunted to its end. */
export interface MatrixRow {
  readonly mutant: { readonly name: string }
  readonly outcome?: HuntOutcome
  readonly error?: string
}

/** The matrix, in the given order, and the medians of those that were caught. */
export function matrixLines(rows: readonly MatrixRow[]): readonly string[] {
  const width = Math.max(...rows.map(({ mutant }) => mutant.name.length))
  return [...rows.map((row) => `${row.mutant.name.padEnd(width)}  ${became(row)}`), ...medianLines(rows)]
}

function medianLines(rows: readonly MatrixRow[]): readonly string[] {
  const efforts = rows.flatMap(({ outcome }) => (outcome?.caught === undefined ? [] : [outcome.effort]))
  if (efforts.length === 0) return []
  const seeds = Math.ceil(medianOf(efforts.map((effort) => effort.seeds)))
  const wallMs = medianOf(efforts.map((effort) => effort.wallMs))
  return ['', `Median of the caught mutants: ${counted(seeds, 'seed')}, ${duration(wallMs)} in one job.`]
}

function became({ outcome, error }: MatrixRow): string {
  if (error !== undefined) return 'ERROR     the search failed'
  if (outcome === undefined) return 'not finished'
  if (outcome.caught === undefined) return `SURVIVED  ${counted(outcome.totals.seeds, 'seed')}`
  const { seed, investigation } = outcome.caught
  const { after, violation } = investigation
  const size = `${counted(after.faults, 'fault')}, ${counted(after.operations, 'operation')}`
  const effort = `${counted(outcome.effort.seeds, 'seed')}, ${duration(outcome.effort.wallMs)}`
  return `caught    ${violation.invariant} (seed ${seed}; ${size}), first seen after ${effort}`
}
