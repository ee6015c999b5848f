/**
 * Runs a plan: the entry point of the simulator. A function of the plan alone; `host` only lends microtasks and breath.
 */

import { checkedOptions } from '../../world/checked-options.ts'
import type { FieldKinds } from '../../world/field-problem.ts'
import { EventKind } from '../loop/event-kinds.ts'
import { nobody } from '../loop/event-queue.ts'
import type { Host } from '../loop/host.ts'
import { SimulatorStuck } from '../loop/simulator-stuck.ts'
import { allRules } from '../mutants/rules.ts'
import { mutantNamed } from '../mutants/table.ts'
import { parsePlanWith } from '../parse/parse.ts'
import { canonicalPlan } from '../plan/canonical.ts'
import type { Plan } from '../plan/plan.ts'
import type { Program } from '../programs/program.ts'
import { catalogWith, programsOf } from '../programs/table.ts'
import { runCounters } from './counters.ts'
import { Director } from './director.ts'
import type { Onlooker } from './onlooker.ts'
import { Run } from './run.ts'
import type { RunResult } from './verdict.ts'

export interface SimulateOptions {
  /** Keep a readable timeline. Default: no. */
  readonly record?: boolean
  /** Keep the hash of each event in `[from, to)`. Default: none. */
  readonly recordEvents?: { readonly from: number; readonly to: number }
  /** Ends the run at this virtual time, whatever would have come of it. Default: when all is done. */
  readonly untilUs?: number
  /** Is told what happens, as it happens. Default: nobody. */
  readonly onlooker?: Onlooker
  /** Programs that the plan may name, in addition to or in place of the built-in ones. Default: none. */
  readonly programs?: readonly Program[]
}

const fields: FieldKinds<SimulateOptions> = {
  record: 'true or false',
  recordEvents: 'an object',
  untilUs: 'a number',
  onlooker: 'an object',
  programs: 'a list',
}

/**
 * One run and its verdict. Bugs of the simulator are violations of the kind `simulator`, not rejections. Rejects with a `TypeError` what is no
 * plan, no host, or an option that there is not.
 */
export async function simulate(planned: Plan, host: Host, given: SimulateOptions = {}): Promise<RunResult> {
  const options = checkedOptions(given, 'the options object of simulate', fields)
  const { programs = [] } = options
  const parsed = parsePlanWith(planned, programs)
  if ('problem' in parsed) throw new TypeError(`this plan cannot be simulated: ${parsed.problem}`)
  if (typeof host?.drain !== 'function') throw new TypeError('simulate takes a plan and a host; nodeHost() makes one')
  const plan = canonicalPlan(parsed.plan)
  const mutant = plan.mutant === null ? undefined : mutantNamed(plan.mutant)
  const run = new Run(
    plan,
    programsOf(plan, catalogWith(programs)),
    mutant?.replace(allRules) ?? allRules,
    options.record ?? false,
    options.onlooker,
  )
  const { loop, hash } = run.machines
  if (options.recordEvents !== undefined) hash.recordRange(options.recordEvents.from, options.recordEvents.to)
  const { untilUs = Number.MAX_SAFE_INTEGER } = options
  const director = new Director(run)
  let isOver = false
  loop.scheduleAt(0, EventKind.harness, nobody, () => {
    loop.mark()
    director
      .direct()
      .catch((error: unknown) => run.violated('simulator', 'the run comes to its end', messageOf(error)))
      .finally(() => {
        isOver = true
      })
  })
  try {
    const isAtEnd = (): boolean => isOver || run.hasRefused || run.violations.length > 0 || loop.nowUs > untilUs
    const outcome = await loop.runUntil(isAtEnd, host)
    if (outcome === 'idle' && !isOver)
      run.violated('simulator', 'the run comes to its end', 'the event queue is empty, but the run is not finished')
  } catch (error) {
    // A loop without end inside the broker is the broker's; the loop names the node.
    const isStuck = error instanceof SimulatorStuck
    run.violated(isStuck ? 'liveness' : 'simulator', 'time goes on', messageOf(error))
    if (error instanceof Error && error.stack !== undefined) run.timeline?.add('verdict', error.stack)
  }
  for (const counter of runCounters(plan, run.coverage)) run.covered(counter)
  return {
    violations: run.violations,
    hash: hash.digest,
    chain: hash.chain(),
    reached: run.reached,
    events: loop.events,
    virtualUs: loop.nowUs,
    struck: run.struck,
    coverage: run.coverage,
    timeline: run.timeline?.entries ?? [],
    recordedEvents: hash.recorded,
    history: run.programs.history,
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
}
