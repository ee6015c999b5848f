/**
 * Questions that the workloads' oracles ask of a history: which records were acknowledged, what the final read
 * returned, and which acknowledged records it lacks without an excuse.
 *
 * This goes beyond the checker in two cases: a record that was read before it went missing, and the acknowledged
 * records of a send that ended in `info` because of its other records. Our sends record an offset only for acknowledged
 * records.
 */

import type { Attempt, Copy, KeyEvidence } from '../checker/evidence.ts'
import { mayBeGone } from '../checker/lost-suffix.ts'
import type { Key, Operation, PolledRecord, Value } from '../history/operation.ts'

/** What one process read from the start to the end of every partition, after all other operations. */
export interface FinalReading {
  readonly process: number
  /** The index of the assignment that began it. It must contain every record that was acknowledged before. */
  readonly beganIndex: number
  /** When it listed the topics after its last poll. */
  readonly endedUs: number
  /** Indexes of its polls, ascending. */
  readonly polls: readonly number[]
  /** The offsets at which each value was found. */
  readonly offsetsOf: ReadonlyMap<Key, ReadonlyMap<Value, readonly number[]>>
}

/**
 * Finds the final read by its shape: the last process that assigns from the beginning, polls, and then lists the
 * topics. Returns undefined if the run did not get that far.
 */
export function finalReadingOf(operations: readonly Operation[]): FinalReading | undefined {
  const listing = operations.findLast((operation) => operation.f === 'list-topics' && operation.type === 'ok')
  if (listing === undefined) return undefined
  const { process } = listing
  const isAssignment = (operation: Operation) =>
    operation.process === process && operation.f === 'assign' && operation.type === 'ok'
  const began = operations.slice(0, listing.index).findLast(isAssignment)
  if (began?.f !== 'assign' || began.seekTo !== 'beginning') return undefined
  const offsetsOf = new Map<Key, Map<Value, number[]>>(began.value.map((key) => [key, new Map()]))
  const polls: number[] = []
  for (const operation of operations.slice(began.index, listing.index)) {
    if (operation.f !== 'poll' || operation.type !== 'ok' || operation.process !== process) continue
    polls.push(operation.index)
    for (const { key, offset, value } of operation.value) {
      const ofKey = offsetsOf.get(key)
      const offsets = ofKey?.get(value)
      if (offsets === undefined) ofKey?.set(value, [offset])
      else if (!offsets.includes(offset)) offsets.push(offset)
    }
  }
  return { process, beganIndex: began.index, endedUs: listing.timeUs, polls, offsetsOf }
}

/** The records of the final reading, by partition and in offset order; empty if the run did not get that far. */
export function finalLogsOf(operations: readonly Operation[]): ReadonlyMap<Key, readonly PolledRecord[]> {
  const logs = [...(finalReadingOf(operations)?.offsetsOf ?? [])].map(([key, values]) => {
    const records = [...values].flatMap(([value, offsets]) => offsets.map((offset) => ({ key, offset, value })))
    return [key, records.sort((a, b) => a.offset - b.offset)] as const
  })
  return new Map(logs)
}

/** The record at its acknowledged offset, or undefined if it was not acknowledged. */
export function acknowledgedCopy(evidence: KeyEvidence, attempt: Attempt): Copy | undefined {
  const { offset, value, outcome, completion, invocation } = attempt
  if (outcome === 'fail' || offset === undefined || completion === undefined) return undefined
  const known = evidence.copiesAt.get(offset)?.find((copy) => copy.value === value)
  if (known !== undefined) return known
  const presentFromUs = invocation.timeUs
  const seenByUs = completion.timeUs
  return { offset, value, attempt, presentFromUs, seenByUs, operations: [completion.index] }
}

/** The acknowledged records of the partition that the final read lacks, although they had to stay. */
export function missingAtTheEnd(evidence: KeyEvidence, final: FinalReading): readonly Copy[] {
  const { key, removals } = evidence
  return unreadAtTheEnd(evidence, final).filter((copy) => !removals.mayLack(key, copy, final.endedUs))
}

/** Like `missingAtTheEnd`, but with the records that may be deleted or compacted. */
export function unreadAtTheEnd(evidence: KeyEvidence, final: FinalReading): readonly Copy[] {
  const found = final.offsetsOf.get(evidence.key)
  const missing: Copy[] = []
  for (const attempt of evidence.attempts.values()) {
    const copy = acknowledgedCopy(evidence, attempt)
    const acknowledgedAt = attempt.completion?.index ?? final.beganIndex
    if (copy === undefined || acknowledgedAt >= final.beganIndex || found?.has(attempt.value) === true) continue
    if (!mayBeGone(evidence, copy)) missing.push(copy)
  }
  return missing
}
