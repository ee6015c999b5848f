/**
 * What samsa notes about a log in `recovery-point-offset-checkpoint`, so that the next start can notice damage to files that have no
 * checksum. A note is an entry for a topic whose name begins with `#`. Kafka ignores it, and drops it when it writes the file, so a
 * note is never older than the recovery point beside it.
 *
 * ```
 * orders 0 4711                 the recovery point
 * #start#orders 0 120           a copy of the log start offset, unless that is 0
 * #gaps#orders 0 81920          the offsets may have gaps; after a clean shutdown the size of the segments, and otherwise 0
 * #aborted.4000#orders 0 77123  the digest of the transaction index of segment 4000
 * ```
 */

import type { PartitionLog } from '../partition-log.ts'
import type { Segment } from '../segments/segment.ts'

export interface LogNotes {
  /** At most the true one. */
  readonly startOffset: number
  readonly mayHaveGaps: boolean
  /** The size of a log with gaps at a clean shutdown, or 0. No gap shows that it has lost a segment. */
  readonly bytes: number
  /** By the base offsets of the segments below the recovery point that have aborted transactions. */
  readonly abortedDigests: ReadonlyMap<number, number>
}

const NOTE = /^#([^#]+)#(.+)$/

/** The directory of the log that an entry is about. */
export function ownerOf(entry: string): string {
  return NOTE.exec(entry)?.[2] ?? entry
}

/** The entries with the notes about a log. */
export function* noteEntries(log: PartitionLog, isStopping: boolean): Generator<[string, number], void> {
  const { directory, startToCheckpoint, segments, recoveryPoint } = log
  if (startToCheckpoint > 0) yield [`#start#${directory}`, startToCheckpoint]
  if (log.mayHaveGaps && log.endOffset > 0)
    yield [`#gaps#${directory}`, isStopping ? bytesFrom(segments, log.startOffset) : 0]
  for (const { baseOffset, endOffset, transactions } of segments) {
    const { digest } = transactions
    if (digest > 0 && endOffset <= recoveryPoint) yield [`#aborted.${baseOffset}#${directory}`, digest]
  }
}

/** `entries` are those of one log. */
export function parseNotes(entries: ReadonlyMap<string, number>): LogNotes {
  const values = new Map([...entries].map(([entry, value]) => [NOTE.exec(entry)?.[1] ?? '', value]))
  const aborted = [...values].filter(([name]) => name.startsWith('aborted.'))
  return {
    startOffset: values.get('start') ?? 0,
    mayHaveGaps: values.has('gaps'),
    bytes: values.get('gaps') ?? 0,
    abortedDigests: new Map(aborted.map(([name, digest]) => [Number(name.slice('aborted.'.length)), digest])),
  }
}

/** The size of the segments that a load with this start offset keeps. */
export function bytesFrom(segments: readonly Segment[], startOffset: number): number {
  const isKept = (at: number): boolean => (segments[at + 1]?.baseOffset ?? Infinity) > startOffset
  return segments.reduce((sum, { bytes }, at) => sum + (isKept(at) ? bytes : 0), 0)
}
