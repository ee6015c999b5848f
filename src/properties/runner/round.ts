/** Runs one round of one property in this thread. What it finds depends only on the property, the seed and the mutant. */

import { investigate } from '../../campaign/investigate.ts'
import type { Simulator } from '../../campaign/simulator.ts'
import { mutantNamed } from '../../sim/mutants/table.ts'
import { storyLines } from '../../sim/report/story.ts'
import { assert } from '../../world/assert.ts'
import { messageOf } from '../../world/message-of.ts'
import type { Property } from '../harness/property.ts'
import { storyLines as linesOfCase } from '../harness/story.ts'
import { Trial } from '../harness/trial.ts'
import { allProperties, type ClusterProperty, isOfCluster, statesIn } from './catalog.ts'
import type { RoundFailure, Tally } from './result.ts'

export interface RoundTask {
  readonly property: string
  readonly seed: number
  /** Null for the correct broker. */
  readonly mutant: string | null
  /** Whether a failure is shrunk and told. */
  readonly shrinks: boolean
}

type Found = Omit<Tally, 'rounds' | 'busyMs'>

export async function runRound(task: RoundTask, simulator: Simulator): Promise<Tally> {
  const property = allProperties().find(({ name }) => name === task.property)
  assert(property !== undefined, 'a round names a property of the catalog')
  const startedMs = performance.now()
  const found = await (isOfCluster(property) ? runCluster(property, task, simulator) : runPart(property, task))
  return { rounds: 1, busyMs: performance.now() - startedMs, ...found }
}

async function runPart(property: Property, { seed, mutant, shrinks }: RoundTask): Promise<Found> {
  const planted = mutant === null ? undefined : mutantNamed(mutant)
  assert(mutant === null || planted !== undefined, 'a round names a known mutant')
  const trial = new Trial(property, { seed, mutant: planted, shrinks })
  await trial.runRound()
  const { failure } = trial
  const message = messageOf(failure?.error)
  const story = shrinks && failure ? linesOfCase(failure.story) : []
  return {
    cases: trial.cases,
    states: [...trial.reached].map(([name, cases]) => ({ name, cases })),
    failure: failure && { seed, mutant, kind: 'safety', message, story },
  }
}

async function runCluster({ topology }: ClusterProperty, task: RoundTask, simulator: Simulator): Promise<Found> {
  const { seed, mutant, shrinks } = task
  // A mutant gets the plans of the correct broker, as an unknown bug would.
  const plan = { ...simulator.plan(seed, null, topology), mutant }
  const { violations, coverage } = await simulator.run(plan)
  const found = { cases: 1, states: statesIn(coverage).map((name) => ({ name, cases: 1 })) }
  const [first] = violations
  if (first === undefined) return found
  const failure: RoundFailure = { seed, mutant, kind: first.kind, message: first.message, story: [] }
  if (!shrinks) return { ...found, failure }
  const shrunk = await investigate(plan, first, simulator)
  const { violation, hash } = shrunk
  // The last line is the command, which the report adds.
  const story = storyLines({ ...shrunk, seed, command: '' }).slice(0, -1)
  const run = { plan: shrunk.plan, violation, hash }
  return { ...found, failure: { ...failure, message: violation.message, story, run } }
}
