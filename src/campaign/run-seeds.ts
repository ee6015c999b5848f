/**
 * Runs seeds one after the other in this thread, optionally twice each, and returns their outcomes.
 *
 * A run that throws becomes the outcome of its seed and does not end the batch.
 */

import { secrets } from '../real/secrets/secrets.ts'
import { firstDifference } from '../sim/loop/hash-chain.ts'
import { firstDifferentEvent } from '../sim/loop/recorded-range.ts'
import type { Plan } from '../sim/plan/plan.ts'
import type { Observation, RunResult, SeedDifference } from '../sim/run/verdict.ts'
import { crashedOutcome, type SeedOutcome } from './outcome.ts'
import type { PlanChoice, Simulator } from './simulator.ts'

/** Seeds `[from, from + count)`. */
export interface SeedBatch {
  readonly from: number
  readonly count: number
  readonly mutant: string | null
  readonly topology?: PlanChoice | undefined
  /** Run each seed a second time and compare the hash chains, and the values of an application. */
  readonly twice: boolean
}

/** A long value is shown from shortly before its first difference. */
const SHOWN = { before: 40, length: 80 }

/** The outcomes, in the order of the seeds. */
export async function runSeeds(batch: SeedBatch, simulator: Simulator): Promise<SeedOutcome[]> {
  const outcomes: SeedOutcome[] = []
  for (let index = 0; index < batch.count; index++) {
    outcomes.push(await runSeed(batch.from + index, batch, simulator))
  }
  return outcomes
}

async function runSeed(seed: number, batch: SeedBatch, simulator: Simulator): Promise<SeedOutcome> {
  try {
    const plan = simulator.plan(seed, batch.mutant, batch.topology)
    const result = await (batch.twice ? runToCompare(plan, simulator) : simulator.run(plan))
    const difference = batch.twice ? await compareWithSecondRun(plan, result, simulator) : undefined
    return {
      seed,
      hash: result.hash,
      events: result.events,
      virtualUs: result.virtualUs,
      struck: result.struck,
      coverage: result.coverage,
      ...(result.violations.length > 0 && { failure: { seed, violations: result.violations, hash: result.hash } }),
      ...(difference && { difference }),
    }
  } catch (error) {
    return crashedOutcome(seed, error)
  }
}

/** Returns undefined if the second run is identical. Otherwise two more runs find the first event that differs. */
async function compareWithSecondRun(
  plan: Plan,
  first: RunResult,
  simulator: Simulator,
): Promise<SeedDifference | undefined> {
  const second = await runToCompare(plan, simulator)
  const values = differentValues(first.observations ?? [], second.observations ?? [])
  const interval = firstDifference(first.chain, second.chain)
  if (interval === undefined) {
    if (values === undefined) return undefined
    return { seed: plan.seed, from: 0, to: first.events, left: undefined, right: undefined, values }
  }
  const left = await simulator.run(plan, { recordEvents: interval })
  const right = await simulator.run(plan, { recordEvents: interval })
  const event = firstDifferentEvent(left.recordedEvents, right.recordedEvents)
  return {
    seed: plan.seed,
    ...interval,
    left: event?.left,
    right: event?.right,
    ...(values !== undefined && { values }),
  }
}

function runToCompare(plan: Plan, simulator: Simulator): Promise<RunResult> {
  return simulator.run(plan, plan.application && { observe: true })
}

/** Describes the first pair that differs. Both lists end with the verdict, so neither is a prefix of the other. */
function differentValues(first: readonly Observation[], second: readonly Observation[]): string | undefined {
  const at = first.findIndex(({ name, value }, index) => name !== second[index]?.name || value !== second[index].value)
  const [left, right] = secrets.hideInData([first[at], second[at]])
  if (left === undefined || right === undefined) return undefined
  let equal = 0
  while (equal < left.value.length && left.value[equal] === right.value[equal]) equal++
  const start = Math.max(0, equal - SHOWN.before)
  const shown = ({ name, value }: Observation) =>
    `${name} is ${start > 0 ? '…' : ''}${value.slice(start, start + SHOWN.length)}`
  return `at ${Math.min(left.atUs, right.atUs)} us: ${shown(left)} / ${shown(right)}`
}
