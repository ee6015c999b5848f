/**
 * The entry point of the simulator. A run is a function of its plan. The host only drains microtasks and yields to the real
 * event loop.
 */

import { checkedOptions } from '../../world/checked-options.ts'
import type { FieldKinds } from '../../world/field-problem.ts'
import type { AnyInvariant } from '../invariants/invariant.ts'
import { EventKind } from '../loop/event-kinds.ts'
import { nobody } from '../loop/event-queue.ts'
import type { Host } from '../loop/host.ts'
import { SimulatorStuck } from '../loop/simulator-stuck.ts'
import type { Model } from '../model/model.ts'
import type { Mutant } from '../mutants/mutant.ts'
import { rulesWith } from '../mutants/mutant.ts'
import { allRules } from '../mutants/rules.ts'
import { mutantNamed } from '../mutants/table.ts'
import { parsePlanWith } from '../parse/parse.ts'
import { canonicalPlan } from '../plan/canonical.ts'
import type { Plan } from '../plan/plan.ts'
import type { Program } from '../programs/program.ts'
import { catalogWith, programsOf } from '../programs/table.ts'
import { runCounters, SHORT_RUNS } from './counters.ts'
import type { Onlooker } from './onlooker.ts'
import { direct } from './phases/director.ts'
import { Run } from './run.ts'
import type { RunResult } from './verdict.ts'

/** The options of `simulate`. */
export interface SimulateOptions {
  /** Keep a readable timeline. Default: no. */
  readonly record?: boolean
  /** Keep the hash of each event in `[from, to)`. Default: none. */
  readonly recordEvents?: { readonly from: number; readonly to: number }
  /** Ends the run at this virtual time, even if it is not finished. Default: no limit. */
  readonly untilUs?: number
  /** Is notified of what happens during the run. Default: none. */
  readonly onlooker?: Onlooker
  /** Programs that the plan may name, in addition to or in place of the built-in ones. Default: none. */
  readonly programs?: readonly Program[]
}

/** What the extension that a plan names adds to its run. */
export interface Additions {
  /** Undefined if the plan has no mutant, or a built-in one. */
  readonly mutant: Mutant | undefined
  readonly invariants: readonly AnyInvariant[]
  /** Called before the run starts, with the model of each cluster. */
  observe(models: readonly Model[]): void
  /** The run ends once this is true. */
  isBroken(): boolean
}

const fields: FieldKinds<SimulateOptions> = {
  record: 'true or false',
  recordEvents: 'an object',
  untilUs: 'a number',
  onlooker: 'an object',
  programs: 'a list',
}

/**
 * Runs a plan. A bug in the simulator is reported as a violation of the kind `simulator`. Rejects with a `TypeError` if the
 * plan, the host or an option is invalid.
 */
export async function simulate(
  planned: Plan,
  host: Host,
  given: SimulateOptions = {},
  additions?: Additions,
): Promise<RunResult> {
  const options = checkedOptions(given, 'the options object of simulate', fields)
  const { programs = [] } = options
  const parsed = parsePlanWith(planned, programs)
  if ('problem' in parsed) throw new TypeError(`this plan cannot be simulated: ${parsed.problem}`)
  if (typeof host?.drain !== 'function') throw new TypeError('simulate takes a plan and a host; nodeHost() makes one')
  const plan = canonicalPlan(parsed.plan)
  if (plan.extension !== undefined && additions === undefined)
    throw new TypeError(`this plan needs the extension ${plan.extension.file}; pass it as the option extension`)
  const mutant = additions?.mutant ?? mutantNamed(plan.mutant ?? '')
  const run = new Run(
    plan,
    programsOf(plan, catalogWith(programs)),
    mutant ? rulesWith(mutant) : allRules,
    options.record ?? false,
    options.onlooker,
  )
  if (additions !== undefined) run.sites[0].watch(additions.invariants)
  additions?.observe(run.sites.map(({ model }) => model))
  const { loop, hash } = run.machines
  if (options.recordEvents !== undefined) hash.recordRange(options.recordEvents.from, options.recordEvents.to)
  const { untilUs = Number.MAX_SAFE_INTEGER } = options
  let isOver = false
  loop.scheduleAt(0, EventKind.harness, nobody, () => {
    loop.mark()
    direct(run)
      .catch((error: unknown) => run.violated('simulator', 'the run comes to its end', messageOf(error)))
      .finally(() => {
        isOver = true
      })
  })
  try {
    const isAtEnd = (): boolean =>
      isOver ||
      run.hasRefused ||
      run.violations.length > 0 ||
      loop.nowUs > untilUs ||
      run.isAtLimit ||
      run.hasGivenUp ||
      additions?.isBroken() === true
    const outcome = await loop.runUntil(isAtEnd, host)
    if (outcome === 'idle' && !isOver)
      run.violated('simulator', 'the run comes to its end', 'the event queue is empty, but the run is not finished')
  } catch (error) {
    // An endless loop is a bug in the node that the error names.
    const isStuck = error instanceof SimulatorStuck
    run.violated(isStuck ? 'liveness' : 'simulator', 'time goes on', messageOf(error))
    if (error instanceof Error && error.stack !== undefined) run.timeline?.add('verdict', error.stack)
  }
  if (run.violations.length === 0 && (run.hasGivenUp || (!isOver && run.isAtLimit))) run.covered(SHORT_RUNS)
  for (const counter of runCounters(plan, run.coverage.counts)) run.covered(counter)
  return {
    violations: run.violations,
    hash: hash.digest,
    chain: hash.chain(),
    reached: run.reached,
    events: loop.events,
    virtualUs: loop.nowUs,
    struck: run.struck,
    coverage: run.coverage.counts,
    timeline: run.timeline?.entries ?? [],
    recordedEvents: hash.recorded,
    history: run.programs.history,
    ...(run.effects && { effects: run.effects }),
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
}
