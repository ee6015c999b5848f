/** The state of a share partition, and how records change it. */

import type { ShareRecord } from '../../protocol/share-records/table.ts'
import type { SharePartitionKey } from '../coordinator/share-state-client.ts'
import type { ShareStateRules } from './rules.ts'
import { combined } from './state-batches.ts'

type ValueOf<Type> = NonNullable<Extract<ShareRecord, { type: Type }>['value']>
type Snapshot = ValueOf<'ShareSnapshot'>
export type Update = ValueOf<'ShareUpdate'>

export interface StoredState {
  readonly key: SharePartitionKey
  /** The latest snapshot with its updates applied. The start offset is −1 until a leader has chosen one. */
  readonly value: Snapshot
  /** The offset of that snapshot in the log. */
  readonly snapshotOffset: number
  /** The number of updates since then. */
  readonly updates: number
  /** Whether there was an update in this state epoch. */
  readonly isUsed: boolean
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
    return { ...before, value: updated(before.value, value, rules), updates: before.updates + 1, isUsed: true }
  }
  if (value === null) return undefined
  const stateBatches = combined([], value.stateBatches, value.startOffset, rules)
  const isUsed = before?.isUsed === true && before.value.stateEpoch === value.stateEpoch
  return { key, value: { ...value, stateBatches }, snapshotOffset: offset, updates: 0, isUsed }
}

/** In an update, a start offset or leader epoch of −1 means unchanged. */
export function updated(before: Snapshot, update: Update, rules: ShareStateRules): Snapshot {
  const startOffset = update.startOffset === -1 ? before.startOffset : update.startOffset
  return {
    ...before,
    startOffset,
    leaderEpoch: Math.max(before.leaderEpoch, update.leaderEpoch),
    deliveryCompleteCount: update.deliveryCompleteCount,
    stateBatches: combined(before.stateBatches, update.stateBatches, startOffset, rules),
  }
}

/** The snapshot that follows the one which `value` is based on. */
export function nextSnapshot(key: SharePartitionKey, value: Snapshot, nowMs: number): ShareRecord {
  const snapshotEpoch = (value.snapshotEpoch + 1) | 0
  return { type: 'ShareSnapshot', key, value: { ...value, snapshotEpoch, writeTimestamp: nowMs } }
}

export function stateTombstone(key: SharePartitionKey): ShareRecord {
  return { type: 'ShareSnapshot', key, value: null }
}
