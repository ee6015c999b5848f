/**
 * The state of a share partition, and how records change it.
 *
 * A large snapshot is written in parts, and a failover can keep only the first of them. A snapshot therefore adds to the state that
 * it continues, and the previous snapshot stays needed until the parts cover that state.
 */

import type { ShareRecord } from '../../protocol/share-records/table.ts'
import { DELETED, type SharePartitionKey } from '../coordinator/share-state-client.ts'
import { isFinal, type ShareStateRules } from './rules.ts'
import { areSame, combined, type StateBatch } from './state-batches.ts'

type ValueOf<Type> = NonNullable<Extract<ShareRecord, { type: Type }>['value']>
export type Snapshot = ValueOf<'ShareSnapshot'>
export type Update = ValueOf<'ShareUpdate'>

export interface StoredState {
  readonly key: SharePartitionKey
  /** The latest snapshot with its updates applied. The start offset is −1 until a leader has chosen one, or `DELETED`. */
  readonly value: Snapshot
  /** The offset in the log of the latest complete snapshot, and the number of its records. */
  readonly snapshotOffset: number
  readonly snapshotRecords: number
  /** The number of updates since then. */
  readonly updates: number
  /** A later snapshot whose parts do not cover the state yet. */
  readonly partial: PartialSnapshot | undefined
}

interface PartialSnapshot {
  readonly offset: number
  readonly records: number
  readonly stateBatches: readonly StateBatch[]
}

/** Whether only the epoch is left of a state. */
export function isDeleted({ startOffset }: Pick<Snapshot, 'startOffset'>): boolean {
  return startOffset === DELETED
}

/** The state after the record at `offset`, or undefined if there is none. */
export function stateAfter(
  before: StoredState | undefined,
  { type, key, value }: ShareRecord,
  offset: number,
  rules: ShareStateRules,
): StoredState | undefined {
  if (type === 'ShareUpdate') {
    // If the snapshot was pruned, a newer one or a tombstone follows.
    if (before === undefined || value === null) return before
    return withPart(
      { ...before, value: updated(before.value, value, rules), updates: before.updates + 1 },
      value,
      rules,
    )
  }
  if (value === null)
    return before !== undefined && isDeleted(before.value) ? { ...before, snapshotRecords: 2 } : undefined
  const isContinued = before !== undefined && continues(value, before.value)
  const stateBatches = combined(
    isContinued ? before.value.stateBatches : [],
    value.stateBatches,
    value.startOffset,
    rules,
  )
  const after = { ...value, stateBatches }
  if (!isContinued)
    return { key, value: after, snapshotOffset: offset, snapshotRecords: 1, updates: 0, partial: undefined }
  return withPart({ ...before, value: after, partial: { offset, records: 0, stateBatches: [] } }, value, rules)
}

/** In an update, a start offset or leader epoch of −1 means unchanged. */
export function updated(before: Snapshot, update: Update, rules: ShareStateRules): Snapshot {
  const startOffset = update.startOffset === -1 ? before.startOffset : update.startOffset
  return {
    ...before,
    startOffset,
    leaderEpoch: Math.max(before.leaderEpoch, update.leaderEpoch),
    deliveryCompleteCount: update.deliveryCompleteCount,
    progressEpoch: update.progressEpoch,
    stateBatches: combined(before.stateBatches, update.stateBatches, startOffset, rules),
  }
}

/** The state without its progress from an offset on. It has a later creation time, so that it does not continue the stored one. */
export function truncated(state: Snapshot, endOffset: number): Snapshot {
  const stateBatches = state.stateBatches
    .filter(({ firstOffset }) => firstOffset < endOffset)
    .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, endOffset - 1) }))
  const finished = stateBatches
    .filter(isFinal)
    .reduce((sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1, 0)
  return {
    ...state,
    startOffset: Math.min(state.startOffset, endOffset),
    deliveryCompleteCount: Math.min(finished, 0x7fff_ffff),
    createTimestamp: state.createTimestamp + 1,
    stateBatches,
  }
}

/** Kafka resets a state within its epoch, but gives it a new creation time. */
function continues(snapshot: Snapshot, before: Snapshot): boolean {
  return (
    snapshot.stateEpoch === before.stateEpoch &&
    snapshot.createTimestamp === before.createTimestamp &&
    snapshot.startOffset >= before.startOffset
  )
}

/** Counts a record that the state already includes towards its partial snapshot. */
function withPart(state: StoredState, part: Update, rules: ShareStateRules): StoredState {
  const { value, partial } = state
  if (partial === undefined) return state
  const stateBatches = combined(partial.stateBatches, part.stateBatches, value.startOffset, rules)
  const records = partial.records + 1
  if (!areSame(stateBatches, value.stateBatches))
    return { ...state, partial: { offset: partial.offset, records, stateBatches } }
  return { ...state, snapshotOffset: partial.offset, snapshotRecords: records, updates: 0, partial: undefined }
}
