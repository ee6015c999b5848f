/**
 * Prepares a failing plan for the report. The plan is shrunk, and the result is run twice more with a timeline, to
 * confirm that it always fails in the same way.
 *
 * If the shrunk plan also fails without its mutant, the mutant is removed, because the correct broker has a bug.
 */

import type { Plan } from '../sim/plan/plan.ts'
import type { RunResult, TimelineEntry, Violation } from '../sim/run/verdict.ts'
import { breaksSamePromise, type ShrinkProgress, type ShrinkResult, shrink } from '../sim/shrink/shrink.ts'
import type { Simulator } from './simulator.ts'

export interface InvestigateOptions {
  /** The maximum number of runs for shrinking. Default 600. */
  readonly runsMax?: number
  readonly onProgress?: (progress: ShrinkProgress) => void
  /** Returning true ends the shrinking with the smallest plan so far. */
  readonly shouldStop?: () => boolean
}

export interface Investigation extends ShrinkResult {
  /** The violation in the run of the shrunk plan. */
  readonly violation: Violation
  readonly timeline: readonly TimelineEntry[]
  /** The hash of the shrunk plan's run. */
  readonly hash: string
  readonly virtualUs: number
  readonly events: number
  /** How many of two further runs had the same violation and hash. It is 2 unless runs are not deterministic. */
  readonly reproduced: number
}

/** A candidate is abandoned after twice the time that the smallest plan needed to fail, plus this margin. */
const LONGER_US = 5_000_000

/** Shrinks a plan whose run had the violation `original`. */
export async function investigate(
  plan: Plan,
  original: Violation,
  simulator: Pick<Simulator, 'run'>,
  options: InvestigateOptions = {},
): Promise<Investigation> {
  let { atUs } = original
  const fails = async (candidate: Plan): Promise<boolean> => {
    // A safety violation shows when it happens, but a liveness violation shows only at the end of the run.
    const limit = original.kind === 'safety' ? { untilUs: 2 * atUs + LONGER_US } : {}
    const violations = await violationsOf(candidate, simulator, limit)
    const isSame = breaksSamePromise(violations, original)
    if (isSame) atUs = violations[0]!.atUs
    return isSame
  }
  const shrunk = await shrink(plan, { runsMax: 600, ...options, fails })
  const correct = { ...shrunk.plan, mutant: null }
  const smallest = shrunk.plan.mutant !== null && (await fails(correct)) ? correct : shrunk.plan
  const once = await simulator.run(smallest, { record: true })
  const again = await simulator.run(smallest, { record: true })
  const same = (run: RunResult) => run.hash === once.hash && breaksSamePromise(run.violations, original)
  const violation = once.violations.find((one) => breaksSamePromise([one], original)) ?? original
  return {
    ...shrunk,
    plan: smallest,
    violation,
    timeline: once.timeline,
    hash: once.hash,
    virtualUs: once.virtualUs,
    events: once.events,
    reproduced: [once, again].filter(same).length,
  }
}

/** A candidate that crashes the simulator counts as passing. */
async function violationsOf(
  plan: Plan,
  simulator: Pick<Simulator, 'run'>,
  limit: { readonly untilUs?: number },
): Promise<readonly Violation[]> {
  try {
    return (await simulator.run(plan, limit)).violations
  } catch {
    return []
  }
}
