/** What the runs of one search have found together. It is plain data, and the field `ledger` of a result's JSON. */

import { type Cause, causeId, isSameCause } from './cause.ts'
import type { SearchFolder } from './folder.ts'
import type { Occurrence, ReplayOutcome, RunRecord, SavedCase } from './records.ts'
import { seedCount } from './seed-ranges.ts'

export interface Effort {
  readonly runs: number
  /** A seed counts once for each lane that has finished it. */
  readonly seeds: number
  readonly cpuMs: number
  readonly failures: number
  /** Null without CPU time. */
  readonly failuresPerCpuHour: number | null
}

export interface Sighting extends Omit<Occurrence, 'cpuMs'> {
  readonly build: string
  /** What the runs have searched after it. For the last failure, only those count that have tried its lane. */
  readonly cpuMsSince: number
}

export interface CauseSummary extends Cause {
  readonly id: string
  /** That of the first failure. */
  readonly message: string
  readonly failures: number
  readonly first: Sighting
  /** It may be a replay. */
  readonly last: Sighting
  /** In the current build. It is `unknown` also if that build has not replayed the cause. */
  readonly status: ReplayOutcome
  /** The file of its shrunk case. */
  readonly file: string | null
  readonly note: string | null
}

export interface LedgerSummary {
  readonly folder: string
  /** The command with the options that decide its cases. */
  readonly search: string
  /** The one that is running, or that of the latest run. */
  readonly build: string
  readonly total: Effort
  /** In the order of their first runs. */
  readonly builds: readonly (Effort & { readonly build: string })[]
  /** In the order of their first failures. */
  readonly causes: readonly CauseSummary[]
  /** Without a cause, it is all of the CPU time. */
  readonly cpuMsSinceNewCause: number
  /** Those in the same ledger that have found a failure. A run has neither replayed nor counted it. Absent in a merge, which shows all. */
  readonly otherSearches?: readonly OtherSearch[]
}

export interface OtherSearch {
  readonly search: string
  readonly causes: number
}

/** For the report of a search. */
export interface WithLedger {
  readonly ledger?: LedgerSummary | undefined
}

interface Contents {
  readonly folder: SearchFolder
  readonly runs: readonly RunRecord[]
  /** By the ids of their causes. */
  readonly cases: ReadonlyMap<string, SavedCase>
}

const HOUR_MS = 3_600_000

export function summaryOf(
  folder: SearchFolder,
  runs: Contents['runs'],
  cases: Contents['cases'],
  { search, build }: Pick<RunRecord, 'search' | 'build'>,
): LedgerSummary {
  const found = new Map(runs.flatMap((run) => run.causes.map(({ cause }) => [causeId(cause), cause])))
  const causes = [...found.values()]
    .map((cause) => causeSummary(cause, { folder, runs, cases }, build))
    .sort((a, b) => byTime(a.first, b.first))
  const total = effortOf(runs)
  const builds = [...new Set(runs.map((run) => run.build))].map((each) => ({
    build: each,
    ...effortOf(runs.filter((run) => run.build === each)),
  }))
  const cpuMsSinceNewCause = causes.at(-1)?.first.cpuMsSince ?? total.cpuMs
  return { folder: folder.path, search, build, total, builds, causes, cpuMsSinceNewCause }
}

function effortOf(runs: readonly RunRecord[]): Effort {
  const lanes = new Set(runs.flatMap(({ finished }) => Object.keys(finished)))
  const rangesOf = (lane: string) =>
    runs.flatMap(({ finished }) => (Object.hasOwn(finished, lane) ? finished[lane]! : []))
  const seeds = sum([...lanes].map((lane) => seedCount(rangesOf(lane))))
  const cpuMs = sum(runs.map((run) => run.cpuMs))
  const failures = sum(runs.flatMap(({ causes }) => causes.map((each) => each.failures)))
  const failuresPerCpuHour = cpuMs === 0 ? null : (failures * HOUR_MS) / cpuMs
  return { runs: runs.length, seeds, cpuMs, failures, failuresPerCpuHour }
}

function causeSummary(cause: Cause, { folder, runs, cases }: Contents, build: string): CauseSummary {
  const id = causeId(cause)
  const isIt = (each: { readonly cause: Cause }) => isSameCause(each.cause, cause)
  const entries = runs.flatMap((run) => run.causes.filter(isIt).map((entry) => ({ run, ...entry })))
  const first = entries.toSorted((a, b) => byTime(a.first, b.first))[0]!
  const found = entries.toSorted((a, b) => byTime(a.last, b.last)).at(-1)!
  const replays = runs.flatMap((run) =>
    run.replays
      .filter((replay) => isIt(replay) && replay.outcome === 'fails')
      .map(({ at }) => ({ run, last: { ...found.last, at, cpuMs: 0 } })),
  )
  const last = [found, ...replays].toSorted((a, b) => byTime(a.last, b.last)).at(-1)!
  const lanes = entries.flatMap((entry) => [entry.first.lane, entry.last.lane])
  const couldFindIt = runs.filter(({ finished }) => lanes.some((lane) => Object.hasOwn(finished, lane)))
  const outcomes = runs
    .filter((run) => run.build === build)
    .flatMap((run) => (run.causes.some(isIt) ? 'fails' : run.replays.filter(isIt).map(({ outcome }) => outcome)))
  return {
    id,
    ...cause,
    message: first.message,
    failures: sum(entries.map(({ failures }) => failures)),
    first: sightingOf(first.first, first.run, runs),
    last: sightingOf(last.last, last.run, couldFindIt),
    // One failure in a build outweighs any number of passes.
    status: outcomes.includes('fails') ? 'fails' : outcomes.includes('passes') ? 'passes' : 'unknown',
    file: cases.has(id) ? folder.caseFile(cause) : null,
    note: cases.get(id)?.note ?? null,
  }
}

/** A run that was going on at that time is assumed to have worked evenly. */
function sightingOf({ cpuMs, ...seen }: Occurrence, own: RunRecord, runs: readonly RunRecord[]): Sighting {
  const spentAfter = (run: RunRecord): number => {
    if (run === own) return run.cpuMs - cpuMs
    if (run.updatedAt <= seen.at) return 0
    const endMs = Date.parse(run.updatedAt)
    return run.cpuMs * Math.min(1, (endMs - Date.parse(seen.at)) / Math.max(endMs - Date.parse(run.startedAt), 0))
  }
  return { ...seen, build: own.build, cpuMsSince: Math.round(sum(runs.map(spentAfter))) }
}

function byTime(a: { readonly at: string }, b: { readonly at: string }): number {
  return Date.parse(a.at) - Date.parse(b.at)
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((all, each) => all + each, 0)
}
