/**
 * A failure as a story of at most twelve lines: the promise that was broken, what was seen instead, what led to it in the
 * order of causes, how far the plan shrank, that it was reproduced, and the one command that replays it.
 *
 * The sentences are entries of the shrunk run's timeline. Where there are more than fit, those are kept that bear on the
 * failure: every strike, what names the same partitions, nodes and epochs as the failure does, and the last before the end.
 */

import type { TimelineEntry, Violation } from '../sim/run/verdict.ts'
import type { ToldFailure } from './chaos-report.ts'
import { counted, instant, shrunkBy } from './figures.ts'
import { noticedByClients, promiseOf } from './promises.ts'

/** No story is longer. */
export const STORY_LINES_MAX = 12
/** Of which this many tell what happened. */
const SENTENCES_MAX = 7
/** So many faults are told before anything else: a story of faults alone says nothing of the broker. */
const FAULTS_MAX = 4

/** The story, line by line, without colour. */
export function storyLines(told: ToldFailure): readonly string[] {
  const { violation, plan, hash, command } = told
  const who = plan.mutant === null ? 'the correct broker' : `the mutant ${plan.mutant}`
  const sentences = storyEntries(told).map(({ atUs, who: actor, what }) => `  ${instant(atUs)}  ${actor}: ${what}`)
  return [
    `${headline(violation)}: ${asClause(whatIsWrong(violation))}`,
    `  Observed: ${violation.message} (${violation.invariant})`,
    `Seed ${told.seed} of ${who}, shrunk to the smallest plan that fails:`,
    ...sentences,
    `Shrunk ${shrinkingClause(told)}; ${reproducedClause(told)}${told.reproduced === 2 ? ` with hash ${hash}` : ''}.`,
    `Replay it: ${command}`,
  ]
}

/** What was promised, or, where clients noticed it, what is wrong; in plain words. */
export function whatIsWrong({ invariant }: Pick<Violation, 'invariant'>): string {
  return promiseOf(invariant) ?? noticedByClients(invariant) ?? invariant
}

/** What broke, in plain words, as a headline. */
export function brokenPromise(violation: Pick<Violation, 'kind' | 'invariant'>): string {
  const broken = violation.kind === 'liveness' ? 'No progress' : 'Invariant violated'
  return `${broken}: ${asClause(whatIsWrong(violation)).replace(/\.$/, '')}`
}

/** A message as a sentence of its own. */
export function sentence(text: string): string {
  // A name keeps its small letter: `orders-0: …`.
  const start = /^[a-z]+ /.test(text) ? text.slice(0, 1).toUpperCase() + text.slice(1) : text
  return /[.!?]$/.test(start) ? start : `${start}.`
}

/** A sentence behind a colon. */
export function asClause(text: string): string {
  return text.slice(0, 1).toLowerCase() + text.slice(1)
}

/** `34 faults → 1 (61 runs, minimal)`. */
export function shrinkingClause({ before, after, runs, isMinimal }: ToldFailure): string {
  const bound = isMinimal ? 'minimal' : 'stopped early'
  return `${shrunkBy(before, after)} (${counted(runs, 'run')}, ${bound})`
}

export function reproducedClause({ reproduced }: ToldFailure): string {
  return reproduced === 2
    ? 'reproduced twice'
    : `NOT reproduced: ${reproduced} of 2 further runs failed in the same way`
}

function headline({ kind }: Violation): string {
  if (kind === 'liveness') return 'NO PROGRESS'
  return kind === 'simulator' ? 'SIMULATOR BUG' : 'INVARIANT VIOLATED'
}

/** At most seven entries, in their order; runs of like entries count as one. */
export function storyEntries({
  timeline,
  violation,
}: Pick<ToldFailure, 'timeline' | 'violation'>): readonly TimelineEntry[] {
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

/** The healing after the last strike is told in the voice of a fault, and is none; nor is what was declined. */
export function isStrike({ who, what }: TimelineEntry): boolean {
  return who === 'fault' && !/healed|^declined/.test(what)
}

/** How much an entry has to do with the failure; higher is kept first. */
function weigh(entry: TimelineEntry, subjects: ReadonlySet<string>, { partition, offset, message }: Violation): number {
  let weight = isStrike(entry) ? 30 : 0
  const shared = [...subjectsOf(`${entry.who} ${entry.what}`)].filter((subject) => subjects.has(subject)).length
  weight += 20 * Math.min(shared, 3)
  if (partition !== undefined && !subjects.has(partition) && entry.what.includes(partition)) weight += 20
  if (offset !== undefined && new RegExp(`\\b${offset}\\b`).test(entry.what)) weight += 20
  if (/acknowledg|truncat|lost|gone/i.test(entry.what)) weight += 10
  // How a broker came back matters to what it has on its disk. Elsewhere it says little, and so does what all logs do all the time.
  if (partition !== undefined) return /recover|start|clean/i.test(entry.what) ? weight + 10 : weight
  if (/^(starts|appends|has flushed|knows)\b/.test(entry.what)) return weight - 40
  if (entry.who === 'metadata' && /\bmetadata\b/.test(message)) weight += 20
  return TURNING_POINT.test(entry.what) ? weight + 15 : weight
}

/** Somebody takes another part in the cluster or a group. */
const TURNING_POINT = /\b(leads?|leader|controller|fenced|unfenced|created|deleted|joins|leaves|assigned|rebalance)\b/

/** What a sentence is about: `orders-0`, `node 2`, `epoch 7`. */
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
