/**
 * What is done with a plan that broke a promise before anybody is told: it is shrunk, and the smallest plan is run twice
 * more, on the record, to see that it breaks the promise every time and in the same way.
 *
 * Its mutant is left out too, where the correct broker breaks the promise as well: then that is a bug of its own.
 */

import type { Plan } from '../sim/plan/plan.ts'
import type { RunResult, TimelineEntry, Violation } from '../sim/run/verdict.ts'
import { breaksSamePromise, type ShrinkProgress, type ShrinkResult, shrink } from '../sim/shrink/shrink.ts'
import type { Simulator } from './simulator.ts'

export interface InvestigateOptions {
  /** Bound on the runs that shrinking may take. Default 600. */
  readonly runsMax?: number
  readonly onProgress?: (progress: ShrinkProgress) => void
  /** True ends the shrinking with the smallest plan so far. */
  readonly shouldStop?: () => boolean
}

export interface Investigation extends ShrinkResult {
  /** The broken promise, as the shrunk plan breaks it. */
  readonly violation: Violation
  readonly timeline: readonly TimelineEntry[]
  /** Of the shrunk plan's run. */
  readonly hash: string
  readonly virtualUs: number
  readonly events: number
  /** In how many of two further runs the same promise was broken under the same hash: 2, unless runs differ. */
  readonly reproduced: number
}

/** A candidate is given up when it has run for twice as long as the smallest plan took to break the promise, and this. */
const LONGER_US = 5_000_000

/** Shrinks a plan that was seen to break the promise. */
export async function investigate(
  plan: Plan,
  promise: Violation,
  simulator: Pick<Simulator, 'run'>,
  options: InvestigateOptions = {},
): Promise<Investigation> {
  let { atUs } = promise
  const fails = async (candidate: Plan): Promise<boolean> => {
    // What must not happen shows when it does; what must happen, only at the end.
    const limit = promise.kind === 'safety' ? { untilUs: 2 * atUs + LONGER_US } : {}
    const violations = await violationsOf(candidate, simulator, limit)
    const isSame = breaksSamePromise(violations, promise)
    if (isSame) atUs = violations[0]!.atUs
    return isSame
  }
  const shrunk = await shrink(plan, { runsMax: 600, ...options, fails })
  const correct = { ...shrunk.plan, mutant: null }
  const smallest = shrunk.plan.mutant !== null && (await fails(correct)) ? correct : shrunk.plan
  const once = await simulator.run(smallest, { record: true })
  const again = await simulator.run(smallest, { record: true })
  const same = (run: RunResult) => run.hash === once.hash && breaksSamePromise(run.violations, promise)
  const violation = once.violations.find((one) => breaksSamePromise([one], promise)) ?? promise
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

/** A candidate on which the simulator itself fails breaks no promise. */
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
