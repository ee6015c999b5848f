/**
 * Tells whether records are missing between the segments of a log, or at one of its ends. A gap is a loss only if the records were
 * flushed, and compaction cannot have removed them.
 */

import { bytesFrom, type LogNotes } from '../directory/log-notes.ts'
import type { Doubt } from '../log-parts.ts'
import type { Segment } from '../segments/segment.ts'

export interface Expectation {
  readonly isClean: boolean
  /** The records below this offset were flushed. */
  readonly flushedEnd: number
  /** Whether the log has never had gaps. Only notes can show that, because Kafka does not remember it. */
  readonly isContiguous: boolean
  readonly notes: LogNotes | undefined
}

/**
 * The offset at which a segment must end, if that is after its last batch. `next` is the base offset of the next segment. `surplus`
 * is the number of bytes after that batch, which are what is left of the missing ones.
 */
export function lostEndOf(
  { isClean, flushedEnd, isContiguous }: Expectation,
  { endOffset }: Segment,
  next: number | undefined,
  surplus: number,
): number | undefined {
  const wasFlushed = endOffset < flushedEnd || (isClean && next !== undefined)
  const end = next ?? flushedEnd
  return wasFlushed && endOffset < end && (isContiguous || surplus > 0) ? end : undefined
}

/** The size of a log with gaps shows that it has lost something, but not where. */
export function doubtOfSize(
  { isClean, notes }: Expectation,
  segments: readonly Segment[],
  startOffset: number,
): Doubt | undefined {
  const bytes = bytesFrom(segments, startOffset)
  if (!isClean || notes === undefined || bytes >= notes.bytes) return undefined
  return { from: startOffset, reason: `its segments have ${bytes} bytes, but had ${notes.bytes} at the shutdown` }
}
