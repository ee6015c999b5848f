/**
 * Plans the cells. Some sites appear only when something fails, as a send to a retry topic does. So the cells that lead to a service's
 * handling of errors are run once beforehand, and each new write in them gets cells with both faults.
 */

import { acceptingIds } from '../../../sim/report/application-failure.ts'
import { cellPlan } from '../../../sim/swarm/application/application-plan.ts'
import { cellsOf, type StepSite } from '../../../sim/swarm/application/cells.ts'
import type { ApplicationProfile, PlannedCell, SiteSearch } from '../../../sim/swarm/application/profile.ts'
import { leadsToId, namesCell } from '../../../verdicts/findings/finding-id.ts'
import type { Learned, RunUnjudged } from './healthy-runs.ts'

export interface SearchOptions extends Pick<ApplicationProfile, 'accepted'> {
  /** Only the cells of these ids are needed. Default: all. */
  readonly only?: readonly string[] | undefined
}

export async function searchOf(
  { sites, baseline }: Learned,
  profile: ApplicationProfile,
  run: RunUnjudged,
  only?: SearchOptions['only'],
): Promise<SiteSearch> {
  const isWork = ({ before: { step } }: StepSite) => step === 'effect' || step === 'send'
  const causes = cellsOf({ ...sites, steps: sites.steps.filter(isWork), requests: [] }, profile).cells.filter(
    ({ fault }) => fault === 'refuse' || fault === 'twice' || fault === 'undecodable',
  )
  const late = new Map<string, StepSite>()
  for (const cause of only === undefined ? causes : neededFor(only, causes, cellsOf(sites, profile).cells)) {
    const plan = cellPlan(cause, 1, profile)
    const { result, comparison } = await run(plan)
    if (result.violations.some((violation) => acceptingIds(violation, plan).length === 0)) continue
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

/** An id that names neither a known cell nor a cause needs all causes: its site may appear later now, and random seeds follow all cells. */
function neededFor(
  ids: readonly string[],
  causes: readonly PlannedCell[],
  known: readonly PlannedCell[],
): readonly PlannedCell[] {
  const leads = ids
    .filter((id) => !known.some((cell) => namesCell(id, cell)))
    .map((id) => causes.filter((cause) => leadsToId(id, cause)))
  return causes.filter((cause) => leads.some((ofId) => ofId.length === 0 || ofId.includes(cause)))
}
