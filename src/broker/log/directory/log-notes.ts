/**
 * What samsa notes about a log in `recovery-point-offset-checkpoint`, so that the next start can notice damage to files that have no
 * checksum. A note is an entry for a topic whose name begins with `#`. Kafka ignores it, and drops it when it writes the file, so a
 * note is never older than the recovery point beside it.
 *
 * ```
 * orders 0 4711                 the recovery point
 * #start#orders 0 120           a copy of the log start offset, unless that is 0
 * #gaps#orders 0 81920          the offsets may have gaps; after a clean shutdown the size of the segments, and otherwise 0
 * #adjacent.0#orders 0 4711     from offset 0 to 4711, the gaps are only inside of segments
 * #flushed#orders 0 4700        the flushed batches end here, if a truncation has left the recovery point inside a gap
 * #restart#orders 0 4711        the log is being emptied, to begin again at this offset
 * #aborted.4000#orders 0 77123  the digest of the transaction index of segment 4000
 * #damaged.4000#orders 0 4020   segment 4000 is known to be damaged at offset 4020, so a start reads all of it
 * ```
 *
 * The note of adjacent segments stays true until the next checkpoint. The cleaner keeps the last batch of each segment that it writes,
 * retention removes only what is below a checkpointed start offset, and a truncation checkpoints a lower recovery point first.
 */

import type { PartitionLog } from '../partition-log.ts'
import type { Segment } from '../segments/segment.ts'

export interface LogNotes {
  readonly startOffset: number
  readonly mayHaveGaps: boolean
  /** The size of a log with gaps at a clean shutdown, or 0. */
  readonly bytes: number
  /** Within `[from, until)`, each segment begins where the batches of the one before it end, and the batches reach `until`. */
  readonly adjacent: { readonly from: number; readonly until: number }
  /** The end of the flushed batches, if the recovery point is inside the gap after them. */
  readonly flushedEnd: number | undefined
  /** The offset of a restart that may be incomplete. */
  readonly restartOffset: number | undefined
  /** By the base offsets of the segments that begin below the recovery point and have aborted transactions. */
  readonly abortedDigests: ReadonlyMap<number, number>
  /** The base offsets of the segments with known damage. */
  readonly damaged: ReadonlySet<number>
}

const NOTE = /^#([^#]+)#(.+)$/

/** The directory of the log that an entry is about. */
export function ownerOf(entry: string): string {
  return NOTE.exec(entry)?.[2] ?? entry
}

export function startNoteOf(directory: string): string {
  return `#start#${directory}`
}

/** The entries with the notes about a log. */
export function* noteEntries(log: PartitionLog, isStopping: boolean): Generator<[string, number], void> {
  const { directory, startToCheckpoint, segments, recoveryPoint, certainEnd, announcedRestart } = log
  if (startToCheckpoint > 0) yield [startNoteOf(directory), startToCheckpoint]
  if (announcedRestart !== undefined) yield [`#restart#${directory}`, announcedRestart]
  if (log.mayHaveGaps && log.endOffset > 0) {
    yield [`#gaps#${directory}`, isStopping ? bytesFrom(segments, log.startOffset) : 0]
    const afterGap = segments.findLast(({ baseOffset }, at) => at > 0 && segments[at - 1]!.batchesEnd < baseOffset)
    const from = afterGap?.baseOffset ?? 0
    if (from < certainEnd) yield [`#adjacent.${from}#${directory}`, certainEnd]
    if (certainEnd < recoveryPoint) yield [`#flushed#${directory}`, certainEnd]
  }
  for (const { baseOffset, transactions, damage } of segments) {
    if (damage.length > 0) yield [`#damaged.${baseOffset}#${directory}`, damage[0]!.header.baseOffset]
    const { digest } = transactions
    if (digest > 0 && baseOffset < recoveryPoint) yield [`#aborted.${baseOffset}#${directory}`, digest]
  }
}

/** `entries` are those of one log. */
export function parseNotes(entries: ReadonlyMap<string, number>): LogNotes {
  const values = new Map([...entries].map(([entry, value]) => [NOTE.exec(entry)?.[1] ?? '', value]))
  const byOffset = (prefix: string): [number, number][] =>
    [...values].flatMap(([name, value]) =>
      name.startsWith(prefix) ? [[Number(name.slice(prefix.length)), value]] : [],
    )
  const mayHaveGaps = values.has('gaps')
  const [from, until] = byOffset('adjacent.')[0] ?? [0, mayHaveGaps ? 0 : Infinity]
  return {
    startOffset: values.get('start') ?? 0,
    mayHaveGaps,
    bytes: values.get('gaps') ?? 0,
    adjacent: { from, until },
    flushedEnd: values.get('flushed'),
    restartOffset: values.get('restart'),
    abortedDigests: new Map(byOffset('aborted.')),
    damaged: new Set(byOffset('damaged.').map(([baseOffset]) => baseOffset)),
  }
}

/** Changes the entries of one log so that they allow gaps between all of its segments. */
export function allowAnyGap(directory: string, entries: Map<string, number>): void {
  for (const entry of [...entries.keys()]) if (entry.startsWith('#adjacent.')) entries.delete(entry)
  entries.set(`#gaps#${directory}`, 0)
}

/** The size of the segments that a load with this start offset keeps. */
export function bytesFrom(segments: readonly Segment[], startOffset: number): number {
  const isKept = (at: number): boolean => (segments[at + 1]?.baseOffset ?? Infinity) > startOffset
  return segments.reduce((sum, { bytes }, at) => sum + (isKept(at) ? bytes : 0), 0)
}
