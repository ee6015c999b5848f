/** Shrinks one failure of each cause in a campaign of the broker. */

import { type Cause, causeId } from '../search/ledger/cause.ts'
import { mutantNames } from '../sim/mutants/combined.ts'
import type { Plan } from '../sim/plan/plan.ts'
import type { Violation } from '../sim/run/verdict.ts'
import type { ShrinkFailureOptions } from '../sim/shrink/shrink-failure.ts'
import { type Investigation, investigate } from './investigate.ts'
import type { SeedFailure } from './outcome.ts'
import type { Simulator } from './simulator.ts'
import { causeOf, failingOnlyFor } from './violation-cause.ts'

/** The first failure of each cause that is not `explained` yet. A run that did not come to its end cannot be shrunk. */
export function firstOfEachCause(
  failures: readonly SeedFailure[],
  explained: readonly Cause[],
): readonly SeedFailure[] {
  const taken = new Set(explained.map(causeId))
  return failures.filter(({ violations, hash }) => {
    const id = causeId(causeOf(violations[0]!))
    return hash !== undefined && !taken.has(id) && taken.add(id)
  })
}

/** The smaller plan has the same cause. Of several mutants, it has only the first with which the plan fails for that cause. */
export async function investigateCause(
  plan: Plan,
  violation: Violation,
  simulator: Pick<Simulator, 'run'>,
  options: ShrinkFailureOptions,
): Promise<Investigation> {
  const focused = failingOnlyFor(causeOf(violation), simulator)
  const names = mutantNames(plan.mutant)
  for (const mutant of names.length > 1 ? names : []) {
    const [alone] = (await focused.run({ ...plan, mutant })).violations
    if (alone !== undefined) return await investigate({ ...plan, mutant }, alone, focused, options)
  }
  return await investigate(plan, violation, focused, options)
}
