/**
 * Shrinks the plan of a violation within a budget. The budget counts runs and events, not time, so the result is the same on
 * every machine.
 */

import type { Violation } from '../facts/violation.ts'
import type { Plan } from '../plan/plan.ts'
import { breaksSamePromise, Search, type ShrinkOptions, type ShrinkResult } from './shrink.ts'
import { type Reached, withoutUnreachedFaults, withoutUnreachedOperations } from './unreached.ts'

export interface ShrinkFailureOptions extends Omit<ShrinkOptions, 'fails'> {
  /** The search ends once its runs have had this many events in total. Default 1 000 000. */
  readonly eventsMax?: number
}

/** Runs a plan, at most until the given virtual time. */
export type RunPlan = (plan: Plan, limit: { readonly untilUs?: number }) => Promise<Outcome>

interface Outcome {
  readonly violations: readonly Violation[]
  readonly events: number
  readonly reached: Reached
}

/** A candidate is abandoned if it takes a quarter longer than the smallest plan took to fail, plus this margin. */
const LONGER_US = 5_000_000

/** `runsMax` is 600 by default. If the result also fails without its mutant, the mutant is removed. It has no limit of events. */
export async function shrinkFailure(
  plan: Plan,
  original: Violation,
  run: RunPlan,
  { eventsMax = 1_000_000, runsMax = 600, ...options }: ShrinkFailureOptions = {},
): Promise<ShrinkResult> {
  let { atUs } = original
  let reached: Reached | undefined
  let events = 0
  const fails = async (candidate: Plan): Promise<boolean> => {
    // A safety violation is reported when it happens, but a liveness violation only at its deadline.
    const limit = original.kind === 'safety' ? { untilUs: Math.floor(1.25 * atUs) + LONGER_US } : {}
    // A candidate that is invalid or crashes the simulator counts as passing.
    const outcome = await run(candidate, limit).catch(() => undefined)
    events += outcome?.events ?? 0
    // One event can violate several invariants, and a replay reports the first.
    if (outcome === undefined || !breaksSamePromise(outcome.violations.slice(0, 1), original)) return false
    atUs = outcome.violations[0]!.atUs
    reached = outcome.reached
    return true
  }
  if (runsMax > 0) await fails(plan)
  const shortcuts = [withoutUnreachedFaults, withoutUnreachedOperations].map(
    (without) => (smallest: Plan) => (reached === undefined ? smallest : without(smallest, reached)),
  )
  const shouldStop = (): boolean => events >= eventsMax || options.shouldStop?.() === true
  const shrunk = await new Search(plan, { ...options, runsMax, fails, shouldStop }, shortcuts).run()
  const correct = { ...shrunk.plan, mutant: null }
  // With its limit, the plan could end before the bug shows once the broker has changed, and then pass.
  const { eventsMax: _, ...whole } = plan.mutant !== null && (await fails(correct)) ? correct : shrunk.plan
  return { ...shrunk, plan: whole }
}
