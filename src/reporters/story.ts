/**
 * Explains a failure in at most twelve lines: the invariant, what was observed, the events that led to it, how far the
 * plan shrank, whether it was reproduced, and the command that replays it.
 *
 * The events come from the timeline of the shrunk run. If there are too many, the most relevant are kept: the faults,
 * entries that name the same partitions, nodes and epochs as the violation, and the last entry before it.
 */

import type { TimelineEntry, Violation } from '../sim/run/verdict.ts'
import type { ShrunkFailure } from './chaos-report.ts'
import { counted, instant, shrunkBy } from './figures.ts'
import { noticedByClients, promiseOf } from './promises.ts'

/** The maximum length of a story. */
export const STORY_LINES_MAX = 12
/** The maximum number of timeline entries in a story. */
const SENTENCES_MAX = 7
/** At most this many faults take priority, to leave room for what the broker did. */
const FAULTS_MAX = 4

/** The story, line by line, without colour. */
export function storyLines(shrunk: ShrunkFailure): readonly string[] {
  const { violation, plan, hash, command } = shrunk
  const who = plan.mutant === null ? 'the correct broker' : `the mutant ${plan.mutant}`
  const sentences = storyEntries(shrunk).map(({ atUs, who: actor, what }) => `  ${instant(atUs)}  ${actor}: ${what}`)
  return [
    `${headline(violation)}: ${asClause(whatIsWrong(violation))}`,
    `  Observed: ${violation.message} (${violation.invariant})`,
    `Seed ${shrunk.seed} of ${who}, shrunk to the smallest plan that fails:`,
    ...sentences,
    `Shrunk ${shrinkingClause(shrunk)}; ${reproducedClause(shrunk)}${shrunk.reproduced === 2 ? ` with hash ${hash}` : ''}.`,
    `Replay it: ${command}`,
  ]
}

/** Describes the violated invariant, or the anomaly that clients observed. */
export function whatIsWrong({ invariant }: Pick<Violation, 'invariant'>): string {
  return promiseOf(invariant) ?? noticedByClients(invariant) ?? invariant
}

/** A headline for a violation. */
export function violationHeadline(violation: Pick<Violation, 'kind' | 'invariant'>): string {
  const broken = violation.kind === 'liveness' ? 'No progress' : 'Invariant violated'
  return `${broken}: ${asClause(whatIsWrong(violation)).replace(/\.$/, '')}`
}

/** Turns a message into a complete sentence. */
export function sentence(text: string): string {
  // A name stays in lower case: `orders-0: …`.
  const start = /^[a-z]+ /.test(text) ? text.slice(0, 1).toUpperCase() + text.slice(1) : text
  return /[.!?]$/.test(start) ? start : `${start}.`
}

/** Lowers the first letter of a sentence, for use after a colon. */
export function asClause(text: string): string {
  return text.slice(0, 1).toLowerCase() + text.slice(1)
}

/** `34 faults → 1 (61 runs, minimal)`. */
export function shrinkingClause({ before, after, runs, isMinimal }: ShrunkFailure): string {
  const bound = isMinimal ? 'minimal' : 'stopped early'
  return `${shrunkBy(before, after)} (${counted(runs, 'run')}, ${bound})`
}

export function reproducedClause({ reproduced }: ShrunkFailure): string {
  return reproduced === 2
    ? 'reproduced twice'
    : `NOT reproduced: ${reproduced} of 2 further runs failed in the same way`
}

function headline({ kind }: Violation): string {
  if (kind === 'liveness') return 'NO PROGRESS'
  return kind === 'simulator' ? 'SIMULATOR BUG' : 'INVARIANT VIOLATED'
}

/** Returns at most seven entries in their order. Consecutive identical entries count as one. */
export function storyEntries({
  timeline,
  violation,
}: Pick<ShrunkFailure, 'timeline' | 'violation'>): readonly TimelineEntry[] {
  const entries = joinRepeats(timeline.filter(({ who, event }) => who !== 'verdict' && event <= violation.event))
  if (entries.length <= SENTENCES_MAX) return entries
  const subjects = subjectsOf(violation.message)
  const lastFaults = new Set(entries.filter(isStrike).slice(-FAULTS_MAX))
  const ranked = entries
    .map((entry, index) => ({
      index,
      weight:
        weigh(entry, subjects, violation) + (lastFaults.has(entry) ? 100 : 0) + (index === entries.length - 1 ? 15 : 0),
    }))
    .sort((a, b) => b.weight - a.weight || b.index - a.index)
  const kept = new Set(ranked.slice(0, SENTENCES_MAX).map(({ index }) => index))
  return entries.filter((_, index) => kept.has(index))
}

/**
 * Whether an entry is an injected fault. The entries for healing and for declined faults have the same author, but are
 * not.
 */
export function isStrike({ who, what }: TimelineEntry): boolean {
  return who === 'fault' && !/healed|^declined/.test(what)
}

/** How relevant an entry is to the failure. Entries with a higher weight are kept first. */
function weigh(entry: TimelineEntry, subjects: ReadonlySet<string>, { partition, offset, message }: Violation): number {
  let weight = isStrike(entry) ? 30 : 0
  const shared = [...subjectsOf(`${entry.who} ${entry.what}`)].filter((subject) => subjects.has(subject)).length
  weight += 20 * Math.min(shared, 3)
  if (partition !== undefined && !subjects.has(partition) && entry.what.includes(partition)) weight += 20
  if (offset !== undefined && new RegExp(`\\b${offset}\\b`).test(entry.what)) weight += 20
  if (/acknowledg|truncat|lost|gone/i.test(entry.what)) weight += 10
  // Restarts matter if the violation is about a partition's data. Otherwise they say little, like routine appends and
  // flushes.
  if (partition !== undefined) return /recover|start|clean/i.test(entry.what) ? weight + 10 : weight
  if (/^(starts|appends|has flushed|knows)\b/.test(entry.what)) return weight - 40
  if (entry.who === 'metadata' && /\bmetadata\b/.test(message)) weight += 20
  return TURNING_POINT.test(entry.what) ? weight + 15 : weight
}

/** Matches a change of role in the cluster or in a group. */
const TURNING_POINT = /\b(leads?|leader|controller|fenced|unfenced|created|deleted|joins|leaves|assigned|rebalance)\b/

/** The things that a sentence names: `orders-0`, `node 2`, `epoch 7`. */
function subjectsOf(text: string): ReadonlySet<string> {
  const named = text.match(/\b[a-z][\w.]*(?:-[\w.]*\w)+|\b(?:node|epoch|generation|topic|group) [\w.-]*\w/g) ?? []
  return new Set(named.map((each) => each.replace(/^node-/, 'node ')))
}

/** `a, a, a` becomes `a (3 times)`, at the time of the first. */
function joinRepeats(entries: readonly TimelineEntry[]): readonly TimelineEntry[] {
  const joined: { first: TimelineEntry; count: number }[] = []
  for (const entry of entries) {
    const last = joined.at(-1)
    if (last !== undefined && last.first.who === entry.who && last.first.what === entry.what) last.count++
    else joined.push({ first: entry, count: 1 })
  }
  return joined.map(({ first, count }) => (count === 1 ? first : { ...first, what: `${first.what} (${count} times)` }))
}
