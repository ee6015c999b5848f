/** The plans that the lab makes from the plan of its page: the same incident with other settings, or another incident. */

import { printable } from '../render/printable.ts'
import { canonicalPlan } from '../sim/plan/canonical.ts'
import type { Plan } from '../sim/plan/plan.ts'
import { isStop } from '../sim/plan/what-if.ts'
import { checkOptions, WhatIfError, type WhatIfSetup } from './options.ts'
import type { AskedIncident } from './report/incident-link.ts'
import { FIRST_TIMING_ID, planAbout, planOf } from './search/plan-of.ts'
import { incidentsOf, type RunPlan } from './search/search.ts'
import { prolonged } from './search/waits.ts'
import { setupOf } from './setup.ts'

/** The setup for which the plan was found. Undefined for other plans. @throws {WhatIfError} if it has been edited, and is invalid */
export function setupIn({ whatIf }: Plan): WhatIfSetup | undefined {
  const setup = whatIf?.origin?.setup
  if (setup !== undefined) checkOptions(setup)
  return setup
}

/** @throws {WhatIfError} if the setup is invalid, or if the incident cannot happen in it */
export async function planOfIncident(given: WhatIfSetup, asked: AskedIncident, run: RunPlan): Promise<Plan> {
  checkOptions(given)
  const setup = setupOf(given)
  const incident = (await incidentsOf(setup, run)).find(({ id }) => id === asked.id)
  if (incident === undefined)
    throw new WhatIfError(`with these settings, the incident ${printable(asked.id)} cannot happen`)
  return planAbout(asked.question, setup, asked.isProlonged ? prolonged(incident, setup) : incident)
}

/** `found` must have a setup. @throws {WhatIfError} as `planOfIncident` does */
export async function planAgain(found: Plan, given: WhatIfSetup, run: RunPlan): Promise<Plan> {
  const { origin, question } = found.whatIf!
  const id = origin!.id ?? (await idOf(found, run))
  const isProlonged = origin!.isProlonged || (question !== undefined && isStop(question))
  return await planOfIncident(given, { id, question, isProlonged }, run)
}

/** A plan without an id has the incident that has its words, or else the one that strikes the same nodes in the same way. */
async function idOf(found: Plan, run: RunPlan): Promise<string> {
  const setup = setupOf(setupIn(found)!)
  const { incident: words, level } = found.whatIf!.origin!
  const strikesOf = (plan: Plan): string => {
    const faults = canonicalPlan(plan).faults.filter(({ id }) => id < FIRST_TIMING_ID)
    return JSON.stringify(faults, (name, value) => (name.endsWith('Ms') ? undefined : value))
  }
  const all = (await incidentsOf(setup, run)).filter((each) => each.level === level)
  const same =
    all.find((each) => each.words === words) ?? all.find((each) => strikesOf(planOf(setup, each)) === strikesOf(found))
  if (same === undefined)
    throw new WhatIfError(`the search no longer has the incident that ${printable(words)}; search again`)
  return same.id
}
