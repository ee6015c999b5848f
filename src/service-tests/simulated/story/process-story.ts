/**
 * Selects the entries of a timeline that explain the failure of an application to its developer: the faults, what the
 * affected process did around each, the errors that followed, how work moved between processes, and the steps that led to the violation.
 */

import { problemsAfter } from '../../../render/problems.ts'
import type { Violation } from '../../../sim/facts/violation.ts'
import type { RunEntry } from '../../../sim/story/entry.ts'
import { Likeness } from '../../../sim/story/likeness.ts'

const types = ['Effect', 'Send', 'Receive', 'Commit', 'Rebalance', 'Exit', 'Log', 'Error', 'State', 'Expiry'] as const

/** The `type` of an entry whose author is a process of an application. */
export type ProcessLineType = (typeof types)[number]

/** How many entries are shown around each point of interest. */
const BEFORE_FAULT = 4
const AFTER_FAULT = 3
const AFTER_ERROR = 2
const BEFORE_EXIT = 3
const BEFORE_VIOLATION = 4
const OF_TAKEOVER = 3
const OF_INPUT = 10
const REPEATED_MAX = 2
const ENTRIES_MAX = 30
/** This many exits stay even in a story that is too long. */
const EXITS_KEPT = 4

/** The faults and the entries of processes up to the violation, in their order. */
export function processEntries(timeline: readonly RunEntry[], violation?: Violation): readonly RunEntry[] {
  const isOfProcess = ({ type }: RunEntry) => types.some((each) => each === type)
  const processes = new Set(timeline.filter(isOfProcess).map(({ who }) => who))
  return timeline.filter((entry) => {
    const isShown = isInjectedFault(entry) || (processes.has(entry.who) && entry.kind !== 'wait')
    return isShown && entry.event <= (violation ?? entry).event
  })
}

/** Returns at most 30 of the `processEntries`. If there are more, steps in the middle are left out, but not those about `input`. */
export function selectProcessEntries(entries: readonly RunEntry[], input?: string): readonly RunEntry[] {
  const problems = problemsAfter(entries, entries.findIndex(isInjectedFault))
  const errors = problems.filter(({ severity }) => severity === 'error')
  const states = entries.filter(({ type }) => type === 'State')
  const lacksWork = entries.at(-1)?.type === 'State'
  const { exits, handovers } = exitsAndHandovers(entries)
  const faults = entries.filter(isInjectedFault)
  const essential = new Set([
    ...faults,
    ...problems,
    ...exits.slice(0, EXITS_KEPT),
    ...states,
    ...decisiveSteps(entries, input),
  ])
  const last = entries.findLast(isStep)?.who
  const taken = new Set([
    ...essential,
    ...faults.flatMap((fault) => aroundFault(entries, entries.indexOf(fault), lacksWork)),
    ...errors.flatMap((error) => stepsOf(error.who, entries.slice(entries.indexOf(error))).slice(0, AFTER_ERROR)),
    ...exits.flatMap((exit) => [...outputBefore(exit, entries).slice(-BEFORE_EXIT), exit]),
    ...handovers,
    // If work is missing, the last steps are those that went well.
    ...((lacksWork && errors.length > 0) || input !== undefined ? [] : stepsOf(last, entries).slice(-BEFORE_VIOLATION)),
    ...entries.filter(({ type }) => type === 'Expiry').slice(-2),
  ])
  // A mark for a gap would take as much room as the one entry in it.
  const selected = entries.filter(
    (entry, at) => taken.has(entry) || (taken.has(entries[at - 1]!) && taken.has(entries[at + 1]!)),
  )
  const optional = selected.filter((entry) => !essential.has(entry))
  const kept = new Set([...essential, ...bothEnds(optional, Math.max(0, ENTRIES_MAX - essential.size))])
  return bothEnds(
    selected.filter((entry) => kept.has(entry)),
    ENTRIES_MAX,
  )
}

/** The steps that a failure rests on, however old they are: those about its input, or else those that its last step repeats. */
export function decisiveSteps(entries: readonly RunEntry[], input?: string): readonly RunEntry[] {
  if (input !== undefined) return stepsAbout(input, entries)
  const last = entries.at(-1)
  if (last === undefined || !isStep(last)) return []
  const likeness = new Likeness(last.what)
  const byName = new Map<string, RunEntry[]>()
  for (const entry of entries.slice(0, -1).filter(({ type }) => type === last.type))
    for (const name of likeness.sharedNames(entry)) byName.getOrInsert(name, []).push(entry)
  // A name that many steps have is that of a place, and not of a record.
  const [rarest = []] = [...byName.values()].sort((a, b) => a.length - b.length)
  return rarest.length <= REPEATED_MAX ? rarest : []
}

/** The number of a sample's input also occurs without the rest of its name. */
function stepsAbout(input: string, entries: readonly RunEntry[]): readonly RunEntry[] {
  const mark = /(?<!\d)\d{7}(?!\d)/.exec(input)?.[0] ?? input
  const mentions = ({ what }: RunEntry) =>
    what
      .split(mark)
      .slice(1)
      .some((rest) => !/^\w/.test(rest))
  const steps = entries.filter((entry) => isStep(entry) && mentions(entry))
  return steps.length > OF_INPUT ? bothEnds(steps, OF_INPUT) : steps
}

function aroundFault(entries: readonly RunEntry[], at: number, lacksWork: boolean): readonly RunEntry[] {
  const { fault, victim: name } = entries[at]!
  const victim = entries.find(({ who }) => who === name)?.who
  const endsProcess = fault === 'process-kill' || fault === 'clean-restart'
  return [
    ...stepsOf(victim, entries.slice(0, at)).slice(-BEFORE_FAULT),
    ...(endsProcess && victim !== undefined ? [] : stepsOf(victim, entries.slice(at)).slice(0, AFTER_FAULT)),
    // The last steps say less than what became of the interrupted record.
    ...(lacksWork ? takeoverAfter(entries, at, victim) : []),
  ]
}

/** The exits, and the changes of owners since the first fault. Of a process that keeps exiting in one way, only the first and the last exit. */
function exitsAndHandovers(entries: readonly RunEntry[]): Readonly<Record<'exits' | 'handovers', readonly RunEntry[]>> {
  const exits: RunEntry[] = []
  const handovers: RunEntry[] = []
  const repeats = new Map<string, RunEntry>()
  const firstFault = entries.findIndex(isInjectedFault)
  for (const [index, entry] of entries.entries()) {
    const { who, type, pattern, exitCode } = entry
    if (type === 'Exit' && !isFinishedProducer(entry, entries)) {
      if (exitCode !== 0 && exits.some((exit) => exit.who === who && exit.pattern === pattern)) repeats.set(who, entry)
      else exits.push(entry)
    } else if (index > firstFault && changesOwners(entry) && !repeats.has(who)) handovers.push(entry)
  }
  return { exits: [...exits, ...repeats.values()], handovers }
}

/** The output of the incarnation that has exited. */
export function outputBefore(exit: RunEntry, entries: readonly RunEntry[]): readonly RunEntry[] {
  const own = entries.slice(0, entries.indexOf(exit)).filter(({ who }) => who === exit.who)
  return own.slice(own.findLastIndex(({ type }) => type === 'Exit') + 1).filter(({ type }) => type === 'Log')
}

/** Without a name, the steps of all processes. */
function stepsOf(name: string | undefined, entries: readonly RunEntry[]): readonly RunEntry[] {
  return entries.filter((entry) => isStep(entry) && (name ?? entry.who) === entry.who)
}

function bothEnds(entries: readonly RunEntry[], count: number): readonly RunEntry[] {
  return entries.toSpliced(Math.ceil(count / 2), entries.length - count)
}

/** The next delivery from the partition that a fault's victim has last read, and the first steps after it. */
function takeoverAfter(entries: readonly RunEntry[], fault: number, victim: string | undefined): readonly RunEntry[] {
  const last = entries.slice(0, fault).findLast(({ who, type }) => who === victim && type === 'Receive')
  const next = entries.findIndex(
    ({ type, partition }, at) => at > fault && type === 'Receive' && partition === last?.partition,
  )
  return next < 0 ? [] : stepsOf(entries[next]!.who, entries.slice(next)).slice(0, OF_TAKEOVER)
}

function isInjectedFault({ fault }: RunEntry): boolean {
  return fault !== undefined
}

function isStep({ type }: RunEntry): boolean {
  return type === 'Effect' || type === 'Send' || type === 'Receive' || type === 'Commit'
}

/** A restart, an assignment or a refused commit. A heartbeat that only announces a rebalance is left out. */
function changesOwners({ type, error }: RunEntry): boolean {
  if (type === 'Commit') return error !== undefined
  return type === undefined || (type === 'Rebalance' && error !== 'REBALANCE_IN_PROGRESS')
}

function isFinishedProducer({ who, exitCode }: RunEntry, entries: readonly RunEntry[]): boolean {
  const own = entries.filter((entry) => entry.who === who && isStep(entry))
  return exitCode === 0 && own.length > 0 && own.every(({ type }) => type === 'Send')
}
