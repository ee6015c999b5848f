/** Tests remove the reports of their campaigns. The workflows keep the plans, to upload them if a job fails. */

import { copyFileSync, existsSync, mkdirSync, mkdtempSync } from 'node:fs'
import { basename, join } from 'node:path'

/** Copies the plan of a report, if it has one, below the folder that SAMSA_FAILED_PLANS names. */
export function keepFailedPlan(report: string, simulation: string, bug: string | undefined): void {
  const kept = process.env['SAMSA_FAILED_PLANS']
  const plan = join(report, 'plan.json')
  if (!kept || !existsSync(plan)) return
  mkdirSync(kept, { recursive: true })
  copyFileSync(plan, join(mkdtempSync(join(kept, `${basename(simulation)}-${bug || 'correct'}-`)), 'plan.json'))
}
