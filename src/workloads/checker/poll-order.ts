/**
 * Consumers whose position jumps without a seek.
 *
 * `poll-skip`: an offset that is known to hold a record is between the last record of one poll and the first of the
 * next.
 *
 *   process 0: send 17, 18, 19 → ok at offsets 5, 6, 7
 *   process 1: poll → 17 at 5; poll → 19 at 7      18 was skipped
 *
 * `nonmonotonic-poll`: the next poll begins at or before the offset where the previous one ended.
 *
 *   process 1: poll → 17 at 5, 18 at 6; poll → 18 at 6
 *
 * `int-poll-skip`, `int-nonmonotonic-poll`: the same between two records of one poll. A gap in the offsets is legal if
 * no record in it is known, as with transaction markers. `consumers.ts` decides which polls follow one another.
 *
 * The first step after a loss that may have removed the last record read is excused, because the position may be beyond
 * the log end and be reset in either direction. A consumer that had not read beyond the truncation must keep its
 * position. It may skip an offset if every record known there may be gone. It may also skip what a deletion or
 * a cleaning may have removed by the time of the poll (`removals.ts`). If one replica has deleted its position, it may go back to
 * the log start of a leader that has not.
 */

import { countWhile } from '../../world/binary-search.ts'
import { ascending, type Finding } from './anomalies.ts'
import type { KeyEvidence, Reading } from './evidence.ts'
import { takenBefore } from './lost-suffix.ts'

export function pollOrder(evidence: KeyEvidence): readonly Finding[] {
  const findings: Finding[] = []
  for (const reading of evidence.readings) {
    const { previous, copy, operation } = reading
    // Nearly every step leads to the next offset.
    if (previous === undefined || copy.offset === previous.copy.offset + 1) continue
    if (takenBefore(evidence.losses, previous.copy, operation.timeUs)) continue
    if (copy.offset <= previous.copy.offset) {
      if (!isReset(evidence, previous, reading)) findings.push(wentBack(evidence, previous, reading))
    } else {
      const skipped = offsetsSkipped(evidence, previous.copy.offset, reading)
      if (skipped.length > 0) findings.push(wentAhead(evidence, previous, reading, skipped))
    }
  }
  return findings
}

/** Whether the record is the first one that a leader had to serve after a reset between the two polls. */
function isReset(
  { key, offsets, copiesAt, removals }: KeyEvidence,
  previous: Reading,
  { copy, operation }: Reading,
): boolean {
  if (previous.operation === operation) return false
  const isFirstFrom = (start: number) =>
    start <= copy.offset &&
    offsets
      .slice(firstAbove(offsets, start - 1), firstAbove(offsets, copy.offset - 1))
      .every((offset) => copiesAt.get(offset)!.some((other) => removals.mayBeCompacted(key, other, operation.timeUs)))
  const period = [previous.operation.timeUs, operation.timeUs] as const
  return removals.startsServing(key, previous.copy.offset + 1, period).some(isFirstFrom)
}

function offsetsSkipped(evidence: KeyEvidence, after: number, reading: Reading): readonly number[] {
  const skipped: number[] = []
  const { key, offsets, losses, copiesAt, removals } = evidence
  const { timeUs } = reading.operation
  for (let position = firstAbove(offsets, after); position < offsets.length; position++) {
    const offset = offsets[position] as number
    if (offset >= reading.copy.offset) break
    const wasThere = copiesAt
      .get(offset)
      ?.some(
        (copy) =>
          !removals.mayLack(key, copy, timeUs) &&
          (copy.attempt?.invocation.timeUs ?? 0) <= timeUs &&
          !takenBefore(losses, copy, timeUs),
      )
    if (wasThere === true) skipped.push(offset)
  }
  return skipped
}

/** The index of the first of the ascending offsets that is greater than `bound`, or their count if there is none. */
function firstAbove(offsets: readonly number[], bound: number): number {
  return countWhile(offsets, (offset) => offset <= bound)
}

function wentBack(evidence: KeyEvidence, previous: Reading, reading: Reading): Finding {
  const within = previous.operation === reading.operation
  const { key } = evidence
  const { process } = reading.operation
  const where = `offset ${reading.copy.offset} of ${key} after offset ${previous.copy.offset}`
  return {
    anomaly: within ? 'int-nonmonotonic-poll' : 'nonmonotonic-poll',
    key,
    message: `Process ${process} received ${where}${within ? ' within one poll' : ''}.`,
    operations: ascending([previous.operation.index, reading.operation.index]),
    values: [previous.copy.value, reading.copy.value],
    offsets: [previous.copy.offset, reading.copy.offset],
  }
}

function wentAhead(evidence: KeyEvidence, previous: Reading, reading: Reading, skipped: readonly number[]): Finding {
  const within = previous.operation === reading.operation
  const { key, copiesAt } = evidence
  const { process } = reading.operation
  const step = `from offset ${previous.copy.offset} to ${reading.copy.offset} of ${key}`
  return {
    anomaly: within ? 'int-poll-skip' : 'poll-skip',
    key,
    message: `Process ${process} went ${step}${within ? ' within one poll' : ''}, skipping offsets ${skipped.join(', ')}.`,
    operations: ascending([previous.operation.index, reading.operation.index]),
    values: skipped.flatMap((offset) => copiesAt.get(offset)?.map((copy) => copy.value) ?? []),
    offsets: skipped,
  }
}
