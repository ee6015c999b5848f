/** Explains the failure of a user's application in its own terms: its steps, the faults, and how to see them again. */

import { counted } from '../../../render/figures.ts'
import { printable } from '../../../render/printable.ts'
import { timelineLines } from '../../../render/timeline.ts'
import type { Plan } from '../../../sim/plan/plan.ts'
import type { ShrunkFailure } from '../../../sim/report/chaos-report.ts'
import { endingLines } from '../../../sim/report/story.ts'
import type { Violation } from '../../../sim/run/verdict.ts'
import { findingHeading } from '../../judge/report/verdict-words.ts'
import { processEntries, selectProcessEntries } from '../story/process-story.ts'

/** The headline, the steps that led to the failure, and its commands. Names and log lines are the user's text, and are made printable. */
export function applicationStoryLines(shrunk: ShrunkFailure): readonly string[] {
  const { violation, plan, seed, debugCommand } = shrunk
  const all = processEntries(shrunk.timeline, violation)
  const { oddInput, slowTable, isFirstDeployment, callbackOrder } = plan.application ?? {}
  const ofRows = slowTable === undefined ? 'without any fault' : `with one slow commit in ${slowTable}`
  const ofInput =
    oddInput === undefined ? ofRows : `with one ${oddInput.kind === 'twice' ? 'repeated' : 'undecodable'} input`
  const faults =
    plan.faults.length === 0
      ? `fails ${isFirstDeployment === true ? 'without committed offsets' : ofInput}`
      : `fails with ${counted(plan.faults.length, 'fault')}`
  const order = callbackOrder === undefined ? '' : `, with racing callbacks in ${callbackOrder} order`
  const steps = [
    applicationHeadline(violation),
    `  Observed: ${violation.message}.`,
    `Seed ${seed} of ${plan.application?.file} ${faults}${order}:`,
    ...timelineLines(selectProcessEntries(all, violation.input), all),
  ].map(printable)
  const debugging = debugCommand === undefined ? [] : [`Debug it: ${debugCommand}`]
  return [...steps, ...endingLines(shrunk), ...debugging, `Keep it as a test: ${printable(regressionLine(plan))}`]
}

/** `LOST: the topic invoices`, or `CHECK FAILED: every payment is charged`. */
export function applicationHeadline(violation: Violation): string {
  const isStuck = violation.kind === 'liveness' && !violation.isOfOwnCheck
  return findingHeading(violation) ?? `${isStuck ? 'NO PROGRESS' : 'CHECK FAILED'}: ${violation.invariant}`
}

/** The line of a test that runs this plan's faults again. */
export function regressionLine({ application, seed, faults }: Plan): string {
  const options = application?.finding === undefined ? { seed, faults } : { only: [application.finding] }
  return `await assertSimulation(${JSON.stringify(application?.file)}, ${JSON.stringify(options)})`
}
