/**
 * Looks for a failure near a plan that no longer fails. A fault has to hit a window that may be a millisecond wide, and any change
 * to the broker moves that window. The search moves the plan's faults and varies what chance decides: latencies, and what a
 * power loss keeps. It is deterministic: the same plan gives the same variants in the same order.
 */

import { planLimits } from '../sim/checks/limits.ts'
import { KeyedDraws } from '../sim/draws/keyed-draws.ts'
import type { Fault, Plan } from '../sim/plan/plan.ts'
import type { Violation } from '../sim/run/verdict.ts'
import type { Simulator } from './simulator.ts'

export interface SearchOptions {
  readonly runsMax: number
  /** Whether a violation is the one that is looked for. */
  readonly isWanted: (violation: Violation) => boolean
  /** Called before each run; true ends the search. */
  readonly shouldStop?: () => boolean
  /** Called after each run that did not end the search. */
  readonly onProgress?: (runs: number) => void
}

export interface FailingVariant {
  readonly plan: Plan
  readonly violation: Violation
  readonly hash: string
}

export interface SearchResult {
  readonly runs: number
  /** The first variant with the wanted violation, or else the first with any other; undefined if none failed. */
  readonly found: FailingVariant | undefined
}

/** Random shifts go up to 2 to this power, in milliseconds. */
const SHIFT_BITS = 10

/** Runs variants of the plan, one after the other, until one has the wanted violation. */
export async function searchNearby(
  plan: Plan,
  simulator: Pick<Simulator, 'run'>,
  options: SearchOptions,
): Promise<SearchResult> {
  let other: FailingVariant | undefined
  let runs = 0
  while (runs < options.runsMax && options.shouldStop?.() !== true) {
    const variant = variantOf(plan, runs++)
    const { violations, hash } = await simulator.run(variant)
    const violation = violations.find(options.isWanted)
    if (violation !== undefined) return { runs, found: { plan: variant, violation, hash } }
    if (violations[0] !== undefined) other ??= { plan: variant, violation: violations[0], hash }
    options.onProgress?.(runs)
  }
  return { runs, found: other }
}

/** Four strategies take turns, so that each gets runs however early the search ends. */
function variantOf(plan: Plan, attempt: number): Plan {
  const draws = new KeyedDraws(plan.seed)
  const reseeded = { ...plan, seed: draws.of('search.seed', 0, 0).u32(attempt) }
  if (plan.faults.length === 0) return reseeded
  switch (attempt % 4) {
    case 0:
      return withOneFaultMoved(plan, attempt / 4)
    case 1:
      return withAllFaultsMoved(reseeded, draws, attempt)
    case 2:
      return withOtherLosses(withAllFaultsMoved(plan, draws, attempt), attempt)
    default:
      return withTornPages(withOtherLosses(withAllFaultsMoved(plan, draws, attempt), attempt))
  }
}

/** Moves each fault in turn by +1, then by -1, +2, -2, … */
function withOneFaultMoved(plan: Plan, round: number): Plan {
  const { faults } = plan
  const index = round % faults.length
  const step = Math.floor(round / faults.length)
  const by = (Math.floor(step / 2) + 1) * (step % 2 === 0 ? 1 : -1)
  return { ...plan, faults: faults.with(index, moved(faults[index]!, by, by)) }
}

/** Small and large shifts are equally likely. */
function withAllFaultsMoved(plan: Plan, draws: KeyedDraws, attempt: number): Plan {
  const faults = plan.faults.map((fault) => {
    const draw = draws.of('search.shift', fault.id, attempt)
    const bits = draw.between(0, SHIFT_BITS, 0)
    const ms = 2 ** bits
    const occurrences = bits >> 1
    return moved(fault, draw.between(-ms, ms, 1), draw.between(-occurrences, occurrences, 2))
  })
  return { ...plan, faults }
}

/** A fault's id decides what its power loss keeps. New ids change that, and leave the timing of the run as it is. */
function withOtherLosses(plan: Plan, attempt: number): Plan {
  if (!losesPower(plan)) return plan
  const renumbered = (id: number) => (id + attempt) % (planLimits.id + 1)
  const faults = plan.faults.map(({ id, after, ...fault }) => {
    return { id: renumbered(id), ...(after === undefined ? {} : { after: renumbered(after) }), ...fault }
  })
  return { ...plan, faults }
}

/** Torn pages are the rarest result of a power loss, and the hardest one for recovery. */
function withTornPages(plan: Plan): Plan {
  if (!losesPower(plan) || plan.disk.pageTornPerMillion === 0) return plan
  return { ...plan, disk: { ...plan.disk, pageKeptPerMillion: 0, pageTornPerMillion: 1_000_000 } }
}

function losesPower({ faults }: Plan): boolean {
  return faults.some(({ strike }) => strike.kind === 'power-loss' || strike.kind === 'power-outage')
}

/** Moves a fault by `ms` if a time triggers it, and otherwise by `occurrences`. */
function moved(fault: Fault, ms: number, occurrences: number): Fault {
  const { trigger } = fault
  if (trigger.on === 'time') {
    return { ...fault, trigger: { ...trigger, atMs: Math.min(Math.max(0, trigger.atMs + ms), planLimits.timeMs) } }
  }
  const nth = Math.min(Math.max(1, trigger.nth + occurrences), Number.MAX_SAFE_INTEGER)
  return { ...fault, trigger: { ...trigger, nth } }
}
