/** What a campaign of a user's application has tried and checked, read from its counters. */

import { type ApplicationCount, applicationCounter } from '../../sim/run/counters.ts'
import { processFaults } from '../../sim/swarm/application/profile.ts'
import type { ChaosReport } from '../chaos-report.ts'
import { counted, grouped } from '../figures.ts'

type Counts = Pick<ChaosReport, 'coverage'>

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

/** The faults of processes that no run had. */
export function missingFaults({ struck }: Pick<ChaosReport, 'struck'>): readonly string[] {
  return processFaults.filter((kind) => !struck.has(kind))
}

/** What the application did, and what a pass therefore says nothing about. One sentence per line. */
export function applicationLines(report: ChaosReport): readonly string[] {
  const listed = (what: ApplicationCount) =>
    [...countsOf(report, what)].map(([name, count]) => `${name} ${grouped(count)}`)
  const [steps, crashes, missing] = [listed('step'), listed('crash'), missingFaults(report)]
  const sometimes = [...sometimesCounts(report)].map(([name, runs]) =>
    runs === 0 ? `NEVER HELD: "${name}".` : `"${name}" held in ${grouped(runs)} of ${counted(report.seeds, 'run')}.`,
  )
  const hasEffects = [...countsOf(report, 'step').keys()].some((name) => name.includes(' calls '))
  return [
    ...(steps.length === 0 ? [] : [`Steps taken: ${steps.join(', ')}.`]),
    ...(crashes.length === 0 ? [] : [`Exits with an uncaught error: ${crashes.join(', ')}.`]),
    ...(report.broken.length > 0 ? [] : sometimes),
    ...(report.broken.length > 0 || missing.length === 0 ? [] : [`Faults never injected: ${missing.join(', ')}.`]),
    ...(hasEffects ? [] : ['No process has called `effect`, so faults could land only around sends and commits.']),
  ]
}
