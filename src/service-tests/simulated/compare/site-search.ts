/**
 * Plans the cells. Some sites appear only when something fails, as a send to a retry topic does. So the cells that lead to a service's
 * handling of errors are run once beforehand, and each new write in them gets cells with both faults. Those cells come last, and
 * outages are by far the most costly of these runs, so a search that ends before its first outage leaves them out.
 */

import { OUTAGE_ATTEMPTS_MAX } from '../../../sim/faults/outages.ts'
import { stillUnjudged } from '../../judge/comparison/unjudged.ts'
import { leadsToId, namesCell } from '../../judge/findings/finding-id.ts'
import { OUTAGE_EXITS_MAX, type SiteFault, stepOfSite } from '../../judge/sites/site-table.ts'
import { cellPlan } from '../plans/application-plan.ts'
import { cellsOf } from '../plans/cells.ts'
import type { ApplicationProfile, PlannedCell, SiteSearch } from '../plans/profile.ts'
import type { StepSite } from '../plans/sites.ts'
import { acceptingIds } from '../report/application-failure.ts'
import type { Learned, RunUnjudged } from './healthy-runs.ts'
import type { RunLengths } from './late-effects.ts'

export interface SearchOptions extends Pick<ApplicationProfile, 'accepted'> {
  /** Only the cells of these ids are needed. Default: all. */
  readonly only?: readonly string[] | undefined
  /** No later seed is run, and no random one. Default: any may be. */
  readonly lastSeed?: number | undefined
}

const CAUSES: readonly SiteFault[] = ['refuse', 'twice', 'undecodable', 'outage']

export async function searchOf(
  { sites: usual, baseline }: Learned,
  { profile, slow, outageMs, watchedMs, unjudged }: RunLengths,
  run: RunUnjudged,
  { only, lastSeed = Number.POSITIVE_INFINITY }: SearchOptions,
): Promise<SiteSearch> {
  const known = new Set(usual.steps.map(({ site }) => stepOfSite(site)))
  const ofTimers = slow?.learned.sites.steps.flatMap((step) =>
    known.has(stepOfSite(step.site)) ? [] : { ...step, timerMs: slow.timerMs },
  )
  const sites = { ...usual, steps: [...usual.steps, ...(ofTimers ?? [])], outageMs, timerMs: slow?.timerMs }
  const isWork = ({ before: { step } }: StepSite) => step === 'effect' || step === 'send'
  const causes = cellsOf({ ...sites, steps: sites.steps.filter(isWork), requests: [] }, profile).cells.filter(
    ({ fault }) => CAUSES.includes(fault),
  )
  const { cells } = cellsOf(sites, profile)
  const endsBeforeOutages = lastSeed <= cells.findIndex(({ fault }) => fault === 'outage')
  const reached = causes.filter(({ fault }) => fault !== 'outage' || !endsBeforeOutages)
  const late = new Map<string, StepSite>()
  for (const cause of only === undefined ? reached : neededFor(only, causes, cells)) {
    const plan = cellPlan(cause, 1, profile)
    const { result, comparison } = await run(plan)
    if (result.violations.some((violation) => acceptingIds(violation, plan).length === 0)) continue
    const healthy = cause.input?.timerMs === undefined ? baseline : slow!.learned.baseline
    const found = new Set(comparison.newWrites(healthy).map(({ site }) => site))
    for (const step of comparison.sites(0).steps) {
      if (found.has(step.site) && !late.has(step.site)) late.set(step.site, { ...step, cause })
    }
  }
  const { scope, options } = (slow?.learned.baseline ?? baseline).expectation
  const open = [...baseline.expectation.scope.unjudged, ...scope.unjudged, ...unjudged]
  return {
    scope: { ...scope, unjudged: stillUnjudged(open, options) },
    bounds: {
      outageMs,
      attempts: OUTAGE_ATTEMPTS_MAX,
      exits: OUTAGE_EXITS_MAX,
      backlogRecords: sites.backlog,
      watchedMs,
    },
    ...cellsOf({ ...sites, steps: [...sites.steps, ...late.values()] }, profile),
    ...(endsBeforeOutages && { endsBeforeOutages }),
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
