/** Runs one round of one property in this thread. What it finds depends only on the property, the seed and the mutant. */

import { investigate } from '../../campaign/investigate.ts'
import type { Simulator } from '../../campaign/simulator.ts'
import { loadExtension } from '../../extension/load-extension.ts'
import { mutantNamed } from '../../sim/mutants/table.ts'
import type { Plan } from '../../sim/plan/plan.ts'
import { storyLines } from '../../sim/report/story.ts'
import { isExtensionCounter } from '../../sim/run/counters.ts'
import { CAN_BE_SIMULATED } from '../../testing/simulated/application-error.ts'
import { assert } from '../../world/assert.ts'
import { messageOf } from '../../world/message-of.ts'
import type { Description, Property } from '../harness/property.ts'
import { storyLines as linesOfCase } from '../harness/story.ts'
import { Trial } from '../harness/trial.ts'
import { allProperties, type ClusterProperty, isOfCluster, OWN_INVARIANTS, ownProperties, statesIn } from './catalog.ts'
import { ExtendedRound } from './extended-round.ts'
import type { RoundFailure, Tally } from './result.ts'

export interface RoundTask {
  readonly property: string
  readonly seed: number
  /** Null for the correct broker. */
  readonly mutant: string | null
  /** The file of a user's extension. Default: none. */
  readonly extension?: string | undefined
  /** Whether a failure is shrunk and told. */
  readonly shrinks: boolean
}

type Found = Omit<Tally, 'rounds' | 'busyMs'>

export async function runRound(task: RoundTask, simulator: Simulator): Promise<Tally> {
  const own = task.extension === undefined ? [] : ownProperties(loadExtension(task.extension))
  const property = [...allProperties(), ...own].find(({ name }) => name === task.property)
  assert(property !== undefined, 'a round names a property of the catalog')
  const startedMs = performance.now()
  const found = await (isOfCluster(property) ? runCluster(property, task, simulator) : runPart(property, task))
  return { rounds: 1, busyMs: performance.now() - startedMs, ...found }
}

async function runPart(property: Description, { seed, mutant, extension, shrinks }: RoundTask): Promise<Found> {
  const planted = mutant === null ? undefined : mutantNamed(mutant)
  const extended = extension === undefined ? undefined : new ExtendedRound(extension, property, mutant)
  assert(mutant === null || planted !== undefined || extended !== undefined, 'a round names a known mutant')
  const trial = new Trial(extended?.property ?? (property as Property), { seed, mutant: planted, shrinks })
  await trial.runRound()
  const { failure } = trial
  const message = messageOf(failure?.error)
  const story = shrinks && failure ? linesOfCase(failure.story) : []
  return {
    cases: trial.cases,
    states: [...trial.reached].map(([name, cases]) => ({ name, cases })),
    failure: failure && { seed, mutant, kind: 'safety', message, story },
    ...(extended && { used: Object.fromEntries(extended.counts), mistake: extended.mistake }),
  }
}

async function runCluster(property: ClusterProperty, task: RoundTask, simulator: Simulator): Promise<Found> {
  const { seed, mutant, shrinks } = task
  const plan = planOf(property, task, simulator)
  const { violations, coverage } = await simulator.run(plan)
  const states = statesIn(coverage).map((name) => ({ name, cases: 1 }))
  const used = Object.fromEntries([...coverage].filter(([name]) => isExtensionCounter(name)))
  const found = { cases: 1, states, ...(plan.extension && { used }) }
  const [first] = violations
  if (first === undefined) return found
  if (first.invariant === CAN_BE_SIMULATED) return { ...found, mistake: first.message }
  const failure: RoundFailure = { seed, mutant, kind: first.kind, message: first.message, story: [] }
  if (!shrinks) return { ...found, failure }
  const shrunk = await investigate(plan, first, simulator)
  const { violation, hash } = shrunk
  // The last line is the command, which the report adds.
  const story = storyLines({ ...shrunk, seed, command: '' }).slice(0, -1)
  const run = { plan: shrunk.plan, violation, hash }
  return { ...found, failure: { ...failure, message: violation.message, story, run } }
}

/** A mutant gets the plans of the correct broker, as an unknown bug would. */
function planOf({ name, topology }: ClusterProperty, task: RoundTask, simulator: Simulator): Plan {
  const { seed, mutant, extension: file } = task
  if (file === undefined) return { ...simulator.plan(seed, null, topology), mutant }
  if (name !== OWN_INVARIANTS) return { ...simulator.plan(seed, null, topology), mutant, extension: { file } }
  return { ...simulator.plan(seed, null, { extension: { file, isAlone: true }, plans: topology }), mutant }
}
