/** What a campaign of a user's application has tried and checked, read from its counters. */

import { counted, grouped } from '../../../render/figures.ts'
import { printable } from '../../../render/printable.ts'
import type { CheckedInvariant } from '../../../sim/report/invariant-catalog.ts'
import { checkedCounter, runsCounter } from '../../../sim/run/counters.ts'
import { stillUnjudged, type Unjudged, withEssentials } from '../../judge/comparison/unjudged.ts'
import { scopeLines } from '../../judge/report/verdict-words.ts'
import { type ApplicationCount, applicationCounter, RUNS_WITHOUT_EFFECTS } from '../application-counters.ts'
import { processFaults } from '../plans/profile.ts'
import type { ApplicationReport } from './application-report.ts'

type Counts = Pick<ApplicationReport, 'coverage'>

const DIFFERENCES_SHOWN_MAX = 10

/** The counts of one kind, by the name of the check, step or process. */
export function countsOf({ coverage }: Counts, what: ApplicationCount): ReadonlyMap<string, number> {
  const prefix = applicationCounter(what, '')
  return new Map(
    [...coverage].flatMap(([name, count]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), count]] : [])),
  )
}

/** The number of runs in which each `sometimes` check held. */
export function sometimesCounts(report: Counts): ReadonlyMap<string, number> {
  const held = countsOf(report, 'held')
  return new Map([...countsOf(report, 'sometimes').keys()].map((name) => [name, held.get(name) ?? 0]))
}

/** The number of runs in which each of the user's invariants was checked. */
export function invariantCounts(report: Counts): ReadonlyMap<string, number> {
  const names = [...countsOf(report, 'invariant').keys()]
  return new Map(names.map((name) => [name, report.coverage.get(runsCounter(checkedCounter({ name }))) ?? 0]))
}

/** The faults of processes that no run had. */
export function missingFaults({ struck, search }: Pick<ApplicationReport, 'struck' | 'search'>): readonly string[] {
  const isOnlyInCells = (kind: string) => ['held-call', 'refused-call', 'outage'].includes(kind)
  return processFaults.filter((kind) => !struck.has(kind) && (search !== undefined || !isOnlyInCells(kind)))
}

/** What the healthy runs or any other run have left unjudged. */
export function unjudgedOf(report: Pick<ApplicationReport, 'coverage' | 'search' | 'only'>): readonly Unjudged[] {
  const ofRuns = [...countsOf(report, 'unjudged').keys()].map((json): Unjudged => JSON.parse(json))
  const sites = new Set(report.search?.sites)
  const late = [...countsOf(report, 'late').keys()].flatMap((json): Unjudged | [] => {
    const { site, place } = JSON.parse(json)
    // With `only` or few seeds, the cells of other sites are neither planned nor wanted.
    const hasAllSites = report.search !== undefined && report.only === undefined && !report.search.endsBeforeOutages
    if (!hasAllSites || sites.has(site)) return []
    const reason = `the site "${site}" appears only after some faults, so it has no cells`
    return { name: place, reason, remedy: 'add an input that reaches it' }
  })
  const { unjudged = [], comparedNames } = report.search?.scope ?? {}
  return withEssentials(stillUnjudged([...unjudged, ...ofRuns, ...late], {}), comparedNames)
}

/**
 * Why the result may not hold for the real application. Faults can keep a process idle in some runs, and a handler or a topic
 * may be needed only after a rare fault, so these are reported only if they concern most runs and all runs.
 */
export function warningsOf(report: Pick<ApplicationReport, 'coverage' | 'seeds' | 'search'>): readonly string[] {
  const { seeds } = report
  const inRuns = (what: ApplicationCount, runsMin: number) =>
    [...countsOf(report, what)].flatMap(([clause, runs]) =>
      runs < runsMin
        ? []
        : `in ${seeds === 1 ? 'this run' : `${grouped(runs)} of ${counted(seeds, 'run')}`}, ${clause}`,
    )
  const differences = inRuns('difference', 1)
  const more = differences.splice(DIFFERENCES_SHOWN_MAX).length
  return [
    ...inRuns('idle', (seeds + 1) / 2),
    ...inRuns('unused', seeds),
    ...countsOf(report, 'warning').keys(),
    ...(report.search?.scope.doubts ?? []),
    ...differences,
    ...(more === 0 ? [] : [`the counters in the report have ${counted(more, 'more such difference')}`]),
  ].map(printable)
}

export function warningLines(report: Pick<ApplicationReport, 'coverage' | 'seeds' | 'search'>): readonly string[] {
  return warningsOf(report).map((warning) => `WARNING: ${warning}.`)
}

/** What the application did, and what a pass therefore says nothing about. One sentence per line. */
export function applicationLines(report: ApplicationReport): readonly string[] {
  const listed = (what: ApplicationCount) =>
    [...countsOf(report, what)].map(([name, count]) => `${name} ${grouped(count)}`)
  const steps = listed('step')
  const crashes = listed('crash')
  const missing = missingFaults(report)
  const held = [...sometimesCounts(report)].flatMap(([name, runs]) =>
    runs === 0 ? [] : `"${name}" held in ${grouped(runs)} of ${counted(report.seeds, 'run')}.`,
  )
  const notes = [...countsOf(report, 'note')].map(([clause, runs]) => `In ${counted(runs, 'run')}, ${clause}.`)
  return [
    ...(report.search === undefined ? [] : [...scopeLines(report.search.scope), ...notes]),
    ...(steps.length === 0 ? [] : [`Steps taken: ${steps.join(', ')}.`]),
    ...(crashes.length === 0 ? [] : [`Exits with an uncaught error: ${crashes.join(', ')}.`]),
    ...(report.broken.length > 0 ? [] : held),
    ...(report.broken.length > 0 || missing.length === 0 ? [] : [`Faults never injected: ${missing.join(', ')}.`]),
    ...untestedLines(report),
  ]
}

/** The parts of the simulation that a campaign has passed without using. */
export function untestedLines(report: ApplicationReport): readonly string[] {
  if (report.broken.length > 0) return []
  const never = (what: string, counts: ReadonlyMap<string, number>) =>
    [...counts].flatMap(([name, runs]) => (runs === 0 ? `NEVER ${what}: "${name}".` : []))
  const hasEffects = report.coverage.get(RUNS_WITHOUT_EFFECTS) !== report.seeds
  return [
    ...never('HELD', sometimesCounts(report)),
    ...never('CHECKED', invariantCounts(report)),
    ...(hasEffects || report.search !== undefined
      ? []
      : ['No process has called `effect`, so faults could land only around sends and commits.']),
  ]
}

/** Every check of the application, with the number of runs that evaluated it. */
export function checksOf(report: Counts): readonly CheckedInvariant[] {
  const areas = {
    Always: countsOf(report, 'always'),
    Eventually: countsOf(report, 'eventually'),
    Sometimes: sometimesCounts(report),
    Invariants: invariantCounts(report),
  }
  return Object.entries(areas).flatMap(([area, checks]) =>
    [...checks].map(([name, runs]) => ({ area, name, statement: name, runs })),
  )
}
