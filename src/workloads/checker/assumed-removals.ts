/**
 * Bounds what may be gone from a real cluster, from the history and the settings of its topics.
 *
 * A history cannot show when a log start offset advanced. But the earliest offset in the last look-up bounds everything that was
 * ever deleted. Compaction may remove tombstones, aborted records, and records that a later one of their row may follow.
 */

import { rowChangeOf } from '../cleanup/row-changes.ts'
import { inTransaction, type Key, type Operation, type Value } from '../history/operation.ts'
import type { Cleanup } from '../workload.ts'
import { type Attempt, gatherEvidence, type KeyEvidence } from './evidence.ts'
import { type Assumed, Removals } from './removals.ts'

export function assumedRemovals(operations: readonly Operation[], { deletes, compacts }: Cleanup): Assumed {
  const partitions = compacts ? gatherEvidence(operations, new Removals()) : []
  return {
    deletedBelow: deletes ? lastEarliestOffsets(operations) : new Map(),
    replaced: new Map(partitions.map((one) => [one.key, new Set([...replacedIn(one), ...overwrittenIn(one)])])),
  }
}

/** The log start offset of each partition, according to the last look-up in the history. */
export function lastEarliestOffsets(operations: readonly Operation[]): ReadonlyMap<Key, number> {
  const earliest = new Map<Key, number>()
  for (const operation of operations) {
    if (operation.f !== 'earliest-offsets' || operation.type !== 'ok') continue
    for (const { key, offset } of operation.value) earliest.set(key, offset)
  }
  return earliest
}

function replacedIn({ attempts }: KeyEvidence): readonly Value[] {
  const replaced: Value[] = []
  const changedLater = new Set<string>()
  const written = [...attempts.values()].filter(({ outcome }) => outcome !== 'fail')
  for (const { value, invocation, completion } of written.toReversed()) {
    const change = rowChangeOf(value)
    if (change === undefined) continue
    const mayBeAborted = completion?.error === inTransaction
    const mayFollow = (other: Attempt) => isUnderWay(other, invocation) && rowChangeOf(other.value)?.row === change.row
    if (change.isDeletion || mayBeAborted || changedLater.has(change.row) || written.some(mayFollow))
      replaced.push(value)
    changedLater.add(change.row)
  }
  return replaced
}

/** The values that the retry of an earlier change of their row has overwritten. Idempotence prevents that, unless it has expired. */
function overwrittenIn({ offsets, copiesAt, copiesOf }: KeyEvidence): readonly Value[] {
  const retriedLater = new Set<string>()
  const values: Value[] = []
  for (const { value, attempt } of offsets.toReversed().flatMap((offset) => copiesAt.get(offset)!)) {
    const row = rowChangeOf(value)?.row
    if (row === undefined) continue
    if (retriedLater.has(row)) values.push(value)
    if (attempt?.invocation.idempotent === false || copiesOf.get(value)!.length > 1) retriedLater.add(row)
  }
  return values
}

/** Whether the attempt was in flight at that operation, so that it may land after the operation's records. */
function isUnderWay({ invocation, completion }: Attempt, { index }: Operation): boolean {
  return invocation.index < index && index < (completion?.index ?? Infinity)
}
