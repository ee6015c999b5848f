/**
 * Plans the cells. Some sites appear only when something fails, as a send to a retry topic does. So the cells that lead to a service's
 * handling of errors are run once beforehand, and each new write in them gets cells with both faults.
 */

import { cellPlan } from '../../../sim/swarm/application/application-plan.ts'
import { cellsOf, type StepSite } from '../../../sim/swarm/application/cells.ts'
import type { ApplicationProfile, SiteSearch } from '../../../sim/swarm/application/profile.ts'
import type { Learned, RunUnjudged } from './healthy-runs.ts'

export async function searchOf(
  { sites, baseline }: Learned,
  profile: ApplicationProfile,
  run: RunUnjudged,
): Promise<SiteSearch> {
  const isWork = ({ before: { step } }: StepSite) => step === 'effect' || step === 'send'
  const causes = cellsOf({ ...sites, steps: sites.steps.filter(isWork), requests: [] }, profile).cells.filter(
    ({ fault }) => fault === 'refuse' || fault === 'twice' || fault === 'undecodable',
  )
  const late = new Map<string, StepSite>()
  for (const cause of causes) {
    const { result, comparison } = await run(cellPlan(cause, 1, profile))
    if (result.violations.length > 0) continue
    const found = new Set(comparison.newWrites(baseline).map(({ site }) => site))
    for (const step of comparison.sites(0).steps) {
      if (found.has(step.site) && !late.has(step.site)) late.set(step.site, { ...step, cause })
    }
  }
  return {
    scope: baseline.expectation.scope,
    ...cellsOf({ ...sites, steps: [...sites.steps, ...late.values()] }, profile),
  }
}
