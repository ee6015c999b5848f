/**
 * The oracle of *changing tables*: the final read finds the latest value of each row.
 *
 *   writer: send row-3 = 17 → ok; send row-3 = 18 → ok
 *   reader: row-3 = 17               `row-went-back`: a replaced or deleted value is back
 *   reader: no row-3                 `row-missing`: nobody had deleted it
 *
 * Each partition has one writer, whose changes are stored in order. A change may or may not count if its outcome is
 * unknown, if it is in a transaction, or if a power loss or a deletion may have removed it.
 */

import { getOrInsert } from '../../world/maps.ts'
import { ascending } from '../checker/anomalies.ts'
import { type Attempt, gatherEvidence, type KeyEvidence } from '../checker/evidence.ts'
import { mayBeGone } from '../checker/lost-suffix.ts'
import type { Removals } from '../checker/removals.ts'
import { rowChangeOf } from '../cleanup/row-changes.ts'
import type { Operation, Value } from '../history/operation.ts'
import { acknowledgedCopy, finalReadingOf } from '../oracles/acknowledged.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'
import { isOvertaken, type PartitionRead } from './overtaken-read.ts'

export function tableContents(operations: readonly Operation[], removals: Removals): readonly OracleFinding[] {
  const final = finalReadingOf(operations)
  if (final === undefined) return []
  const timeOf = (index: number | undefined) => operations.find((operation) => operation.index === index)?.timeUs ?? 0
  const beganUs = timeOf(final.beganIndex)
  const endedUs = timeOf(final.polls.at(-1))
  return gatherEvidence(operations, removals).flatMap((evidence) => {
    const found = lastOfRows(final.offsetsOf.get(evidence.key) ?? new Map())
    const read = { key: evidence.key, beganUs, endedUs }
    return [...changesOfRows(evidence)].flatMap(([row, attempts]) =>
      rowProblem(evidence, attempts, { row, record: found.get(row), polls: final.polls, read }),
    )
  })
}

interface FoundRecord {
  readonly value: Value
  readonly offset: number
}

/** The last record of each row that the read of a partition found, including tombstones. */
function lastOfRows(offsetsOf: ReadonlyMap<Value, readonly number[]>): ReadonlyMap<string, FoundRecord> {
  const last = new Map<string, FoundRecord>()
  for (const [value, offsets] of offsetsOf) {
    const change = rowChangeOf(value)
    const offset = Math.max(...offsets)
    if (change !== undefined && offset > (last.get(change.row)?.offset ?? -1)) last.set(change.row, { value, offset })
  }
  return last
}

/** The changes of each row that may have taken effect, in the order in which they were sent. */
function changesOfRows({ attempts }: KeyEvidence): ReadonlyMap<string, readonly Attempt[]> {
  const changes = new Map<string, Attempt[]>()
  for (const attempt of attempts.values()) {
    const change = attempt.outcome === 'fail' ? undefined : rowChangeOf(attempt.value)
    if (change === undefined) continue
    getOrInsert(changes, change.row, () => []).push(attempt)
  }
  return changes
}

interface FoundRow {
  readonly row: string
  /** Undefined if the row has no record at all, not even a tombstone. */
  readonly record: FoundRecord | undefined
  readonly polls: readonly number[]
  readonly read: PartitionRead
}

function rowProblem(evidence: KeyEvidence, attempts: readonly Attempt[], found: FoundRow): readonly OracleFinding[] {
  const certainAt = attempts.findLastIndex((attempt) => isCertain(evidence, attempt))
  const certain = attempts[certainAt]
  if (certain === undefined) return []
  // A change with an unknown outcome may have been written late.
  const possible = attempts.filter((attempt, index) => index >= certainAt || !isAcknowledged(evidence, attempt))
  const { row, record, read } = found
  const value = record?.value
  const deletions = possible.filter((attempt) => rowChangeOf(attempt.value)?.isDeletion === true)
  const isRight = value === undefined ? deletions.length > 0 : possible.some((attempt) => attempt.value === value)
  // A tombstone with an unknown offset matters only if it follows the last certain change.
  const isMissed = ({ offset = certain.offset! + 1 }: Attempt) =>
    record !== undefined && isOvertaken(evidence.removals.releases, read, record.offset, offset)
  if (isRight || deletions.some(isMissed)) return []
  const { key } = evidence
  const was = `${rowChangeOf(certain.value)?.isDeletion === true ? 'deleted by' : 'written as'} ${certain.value}`
  return [
    {
      anomaly: value === undefined ? 'row-missing' : 'row-went-back',
      key,
      message: `In the final read, ${row} of ${key} is ${value ?? 'missing'}, but it was last ${was}.`,
      operations: ascending([certain.invocation.index, ...found.polls]),
      values: value === undefined ? [certain.value] : [certain.value, value],
      offsets: certain.offset === undefined ? [] : [certain.offset],
    },
  ]
}

function isAcknowledged(evidence: KeyEvidence, attempt: Attempt): boolean {
  return acknowledgedCopy(evidence, attempt) !== undefined
}

/** Whether it was acknowledged and neither a loss nor a deletion can have removed it. */
function isCertain(evidence: KeyEvidence, attempt: Attempt): boolean {
  const copy = acknowledgedCopy(evidence, attempt)
  return copy !== undefined && !mayBeGone(evidence, copy) && copy.offset >= evidence.removals.deletedBelow(evidence.key)
}
