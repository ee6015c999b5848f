/**
 * Finds the entries that a violation rests on. A story has them however old they are, and adds others only if it has room.
 *
 * They are the step that was judged, the life of each record that the violation names, a decision about each other thing that it names, and
 * the markers that end the transactions of those.
 */

import { getOrInsert } from '../../world/maps.ts'
import type { RunEntry } from './entry.ts'
import type { Likeness } from './likeness.ts'

/** What a violation names. */
export interface Named {
  readonly partition: string | undefined
  /** Of records in that partition. The most important is the first. */
  readonly offsets: readonly number[]
  /** Whether it is about what a flush has made durable. */
  readonly isOfFlush: boolean
  readonly likeness: Likeness
}

const JUDGED_MAX = 2
const RECORDS_MAX = 2
const NAMES_MAX = 3

/** The most important entries come first. `isInScope` says whether an entry is about the violation's partition, group or transaction. */
export function groundsOf(
  entries: readonly RunEntry[],
  { partition, offsets, isOfFlush, likeness }: Named,
  isInScope: (entry: RunEntry) => boolean,
): readonly RunEntry[] {
  const judged = entries.filter(({ kind }) => kind === 'judged').slice(-JUDGED_MAX)
  const ofLog = entries.filter((entry) => entry.partition === partition && entry.queue === undefined)
  const lives = offsets.slice(0, RECORDS_MAX).flatMap((offset) => lifeOf(firstLostFrom(offset, ofLog), ofLog, entries))
  const flush = isOfFlush ? ofLog.findLast(({ type }) => type === 'LogFlushed') : undefined
  const decisions = entries.filter((entry) => entry.kind === 'decision' && isInScope(entry))
  const all = [...judged, ...lives, flush, ...aboutEachName(decisions, likeness, partition)].flatMap(
    (each) => each ?? [],
  )
  const markers = hasDestruction(all) ? [] : all.flatMap((entry) => endOfTransaction(entry, entries) ?? [])
  return [...new Set([...all, ...markers])]
}

/** Whether the grounds show a step that destroys the record. Then no decision is needed to explain its loss. */
export function hasDestruction(grounds: readonly RunEntry[]): boolean {
  return grounds.some(({ kind }) => kind === 'cause')
}

/** A log that is lost whole ends at 0 afterwards, although it may have started at a later offset. */
function firstLostFrom(offset: number, ofLog: readonly RunEntry[]): number {
  if (!ofLog.some(({ kind, type }) => kind === 'judged' && (type === 'LogMissing' || type === 'LogLoaded')))
    return offset
  const lost = ofLog.findLast(({ kind, offsets: [, end] = [0, 0] }) => kind === 'cause' && offset < end)
  return Math.max(offset, lost?.offsets?.[0] ?? 0)
}

/** How a record was written, what was promised about it, and how it was removed or replaced. */
function lifeOf(offset: number, ofLog: readonly RunEntry[], all: readonly RunEntry[]): (RunEntry | undefined)[] {
  const own = ofLog.filter(({ offsets: [start, end] = [0, 0] }) => start <= offset && offset < end)
  const steps = own.filter(({ kind }) => kind !== 'routine')
  const ofType = (wanted: string) => steps.filter(({ type }) => type === wanted)
  const appends = ofType('BatchAppended')
  const promise = ofType('Produced')[0] ?? ofType('HighWatermarkMoved')[0]
  const loss = steps.findLast(({ kind, type }) => kind === 'cause' || type === 'LogTruncated')
  // The appends of a coordinator are routine.
  const first = appends[0] ?? (loss && own.find(({ type }) => type === 'BatchAppended'))
  return [first, promise, ...(loss === undefined ? [] : lossOf(loss, offset, all)), appends.at(-1)]
}

/**
 * A step that removes a record, and the last fault of its node. If a power loss takes a flushed record, also the last flush, and the
 * append up to which that went.
 */
function lossOf(loss: RunEntry, offset: number, all: readonly RunEntry[]): (RunEntry | undefined)[] {
  const earlier = all.slice(0, all.indexOf(loss))
  const fault = earlier.findLast(({ fault, victim }) => fault !== undefined && victim === loss.who)
  const ofLog = earlier.filter(({ who, partition }) => who === loss.who && partition === loss.partition)
  const flush = ofLog.findLast(({ type }) => type === 'LogFlushed')
  const flushedEnd = flush?.offsets?.[1] ?? 0
  if (loss.kind !== 'cause' || offset >= flushedEnd) return [loss, fault]
  return [
    loss,
    fault,
    flush,
    ofLog.findLast(({ type, offsets }) => type === 'BatchAppended' && offsets?.[1] === flushedEnd),
  ]
}

/** The marker that ends the transaction in which a step has written. */
function endOfTransaction(step: RunEntry, all: readonly RunEntry[]): RunEntry | undefined {
  const isMarker = ({ type, kind }: RunEntry) => type === 'BatchAppended' && kind === 'decision'
  if (step.transactionalId === undefined || isMarker(step)) return undefined
  return all
    .slice(all.indexOf(step))
    .find(
      (each) => isMarker(each) && each.transactionalId === step.transactionalId && each.partition === step.partition,
    )
}

/** For each member, producer, epoch or other name, the last decision that has it together with as many of the others as any. */
function aboutEachName(decisions: readonly RunEntry[], likeness: Likeness, partition?: string): readonly RunEntry[] {
  const best = new Map<string, { entry: RunEntry; count: number }>()
  for (const entry of decisions) {
    const names = likeness.sharedNames(entry).filter((name) => name !== partition && name !== entry.group)
    for (const name of names) {
      const found = { entry, count: names.length }
      if (getOrInsert(best, name, () => found).count <= found.count) best.set(name, found)
    }
  }
  return [...new Set([...best.values()].map(({ entry }) => entry))].slice(0, NAMES_MAX)
}
