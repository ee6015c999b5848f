/** Runs the incident of a harm again with a timeline, for its story and its plan. */

import { duration } from '../../render/figures.ts'
import type { Plan } from '../../sim/plan/plan.ts'
import type { Question } from '../../sim/plan/what-if.ts'
import type { RunResult } from '../../sim/run/verdict.ts'
import { assert } from '../../world/assert.ts'
import type { Finding } from '../result.ts'
import type { Setup } from '../setup.ts'
import { type Incident, planAbout } from './plan-of.ts'
import type { RunPlan, Trial } from './search.ts'
import { storyOfHarm } from './story.ts'

interface Searched {
  readonly setup: Setup
  readonly run: RunPlan
  readonly samsaVersion: string
}

/** The trial must have the harm. */
export async function findingOf(
  question: Question,
  trial: Trial,
  { setup, run, samsaVersion }: Searched,
): Promise<Finding> {
  const found = trial.prolonged?.harms.includes(question) ? trial.prolonged.incident : trial.incident
  const recorded = async (incident: Incident) => {
    const plan = planAbout(question, setup, incident)
    return { incident, plan, result: await run(plan, 'stories', true) }
  }
  // The story is simpler if the harm does not need the timing.
  const { timing, ...untimed } = found
  const simple = await recorded(untimed)
  const needsTiming = timing !== undefined && simple.result.effects?.harms[question] === undefined
  const { incident, plan, result } = needsTiming ? await recorded(found) : simple
  const harm = result.effects?.harms[question]
  assert(harm !== undefined, 'a plan has the same effects in every run')
  const { kind, invariant, message, atUs } = result.violations[0]!
  return {
    ...told(incident, plan, result),
    message,
    plan: { failure: { kind, invariant, message, atUs, hash: result.hash, samsaVersion }, ...plan },
  }
}

/** The story of a trial, whether or not it has a harm. */
export async function runOf({ incident: first, prolonged }: Trial, { setup, run }: Searched): Promise<Finding> {
  const incident = prolonged?.incident ?? first
  const plan = planAbout(undefined, setup, incident)
  const result = await run(plan, 'stories', true)
  const { harms = {}, pausesMs } = result.effects ?? {}
  const pauses =
    pausesMs &&
    `no harm; writes pause for ${duration(pausesMs.writesStop)}, and reads for ${duration(pausesMs.readsStop)}`
  const message = Object.values(harms)[0]?.message ?? pauses ?? 'the run did not end'
  return { ...told(incident, plan, result), message, plan }
}

function told({ id, kinds, words, timing }: Incident, plan: Plan, { effects, timeline }: RunResult) {
  const story = storyOfHarm(plan, effects, timeline)
  return {
    id,
    kinds,
    incident: words,
    story: story.map(({ atUs, who, what }) => ({ atMs: Math.round(atUs / 1000), who, what })),
    timing: timing?.words ?? null,
  }
}
