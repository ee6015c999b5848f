/** Prepares the failure of a search for the report, by running its round again. */

import type { RoundFailure } from './result.ts'
import type { RoundPool } from './round-pool.ts'
import { tallyOf } from './search.ts'

const NOT_REPRODUCED = 'NOT reproduced: the same round passed when it was run again.'

/** Returns the failure without the mutant if its round has one, because the correct broker then has a bug. */
export async function confirmed(property: string, failure: RoundFailure, pool: RoundPool): Promise<RoundFailure> {
  if (failure.mutant === null) return failure
  const control = await tallyOf({ property, seed: failure.seed, mutant: null, shrinks: false }, pool)
  return control.failure ?? failure
}

/** Returns the failure with its story. It stays as it is if a smaller case hangs. */
export async function shrunk(property: string, failure: RoundFailure, pool: RoundPool): Promise<RoundFailure> {
  if (failure.wasAborted || failure.kind === 'simulator') return failure
  const { seed, mutant } = failure
  const again = (await tallyOf({ property, seed, mutant, shrinks: true }, pool)).failure
  if (again === undefined) return { ...failure, kind: 'simulator', story: [failure.message, NOT_REPRODUCED] }
  return again.wasAborted ? failure : again
}
