/** Builds the records of `__share_group_state`, each small enough for one batch of the log. */

import { encodeShareRecord, type ShareRecord } from '../../protocol/share-records/table.ts'
import { assert } from '../../world/assert.ts'
import type { NewRecord } from '../coordinator/shard.ts'
import type { SharePartitionKey } from '../coordinator/share-state-client.ts'
import { BATCH_OVERHEAD_BYTES, RECORD_OVERHEAD_BYTES } from '../coordinator/write-in-batches.ts'
import type { ShareStateRules } from './rules.ts'
import { isDeleted, type Snapshot } from './stored-state.ts'

/** The encoded size of a state batch, and an upper bound for the other fields of a snapshot. */
const STATE_BATCH_BYTES = 20
const FIELDS_BYTES = 59

/** The snapshot that follows the one which `value` is based on. */
export function nextSnapshot(key: SharePartitionKey, value: Snapshot, nowMs: number): ShareRecord {
  const snapshotEpoch = (value.snapshotEpoch + 1) | 0
  return { type: 'ShareSnapshot', key, value: { ...value, snapshotEpoch, writeTimestamp: nowMs } }
}

export function stateTombstone(key: SharePartitionKey): ShareRecord {
  return { type: 'ShareSnapshot', key, value: null }
}

/**
 * Encodes a record, with the state batches that do not fit as updates after it. The snapshot of a deleted state is followed by a
 * tombstone, so that Apache Kafka loads no state from it.
 */
export function encodeInParts(
  record: ShareRecord,
  batchBytesMax: number,
  rules: ShareStateRules,
): readonly NewRecord[] {
  const { type, key, value } = record
  const whole = encodeShareRecord(record)
  if (value === null) return [whole]
  if (type === 'ShareSnapshot' && isDeleted(value)) return [whole, encodeShareRecord(stateTombstone(key))]
  const room = batchBytesMax - BATCH_OVERHEAD_BYTES - RECORD_OVERHEAD_BYTES - whole.key.length - FIELDS_BYTES
  const size = rules.batchesPerRecord(Math.max(Math.floor(room / STATE_BATCH_BYTES), 1))
  assert(size >= 1, 'each part has room for a state batch')
  if (value.stateBatches.length <= size) return [whole]
  const parts: NewRecord[] = []
  for (let at = 0; at < value.stateBatches.length; at += size) {
    const stateBatches = value.stateBatches.slice(at, at + size)
    const part =
      at === 0 && type === 'ShareSnapshot'
        ? encodeShareRecord({ type, key, value: { ...value, stateBatches } })
        : encodeShareRecord({ type: 'ShareUpdate', key, value: { ...value, stateBatches } })
    assert(part.value!.length <= FIELDS_BYTES + size * STATE_BATCH_BYTES, 'a part is no larger than planned')
    parts.push(part)
  }
  return parts
}
