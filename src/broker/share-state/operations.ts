/**
 * Decides the requests to the share coordinator, each for one share partition. A decision changes nothing: it names the record to
 * write. The errors and their order are those of Kafka's `ShareCoordinatorShard`.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ShareRecord } from '../../protocol/share-records/table.ts'
import { assert } from '../../world/assert.ts'
import {
  DELETED,
  type SharePartitionKey,
  type ShareStateFields,
  type ShareStateOperation,
} from '../coordinator/share-state-client.ts'
import type { Caller } from './callers.ts'
import type { ShareStateRules } from './rules.ts'
import { areSame, combined } from './state-batches.ts'
import { nextSnapshot, stateTombstone } from './state-records.ts'
import { isDeleted, type Snapshot, type StoredState, truncated, type Update, updated } from './stored-state.ts'

export interface Situation {
  readonly rules: ShareStateRules
  readonly caller: Caller
  readonly key: SharePartitionKey
  readonly stored: StoredState | undefined
  /** Whether the metadata has the partition. */
  readonly exists: boolean
  /** The partition's leader epoch in the metadata. */
  readonly leaderEpoch: number
  readonly updatesPerSnapshot: number
  readonly nowMs: number
}

export interface Decision {
  readonly error: ErrorCode
  readonly message?: string
  readonly record?: ShareRecord
}

const UNCHANGED: Decision = { error: errorCode.NONE }
const UNKNOWN: Decision = { error: errorCode.UNKNOWN_TOPIC_OR_PARTITION }

const operations: { readonly [O in ShareStateOperation]: (at: Situation, fields: ShareStateFields<O>) => Decision } = {
  initialize,
  read,
  write,
  delete({ caller, key, stored, exists }) {
    if (!exists) return UNKNOWN
    // samsa has deleted the state already. If there is one, it is newer than the request.
    return caller === 'samsa' || stored === undefined || isDeleted(stored.value)
      ? UNCHANGED
      : { error: errorCode.NONE, record: stateTombstone(key) }
  },
  summarize: ({ exists }) => (exists ? UNCHANGED : UNKNOWN),
}

export function decide<O extends ShareStateOperation>(
  operation: O,
  at: Situation,
  fields: ShareStateFields<O>,
): Decision {
  const decision = at.key.partition < 0 ? negative('partition id') : operations[operation](at, fields)
  assert(decision.record === undefined || decision.error === errorCode.NONE, 'a refused request writes nothing')
  assert(decision.record === undefined || at.exists, 'no request writes the state of an unknown partition')
  return decision
}

/** Creates, resets or deletes a state. */
function initialize(at: Situation, asked: ShareStateFields<'initialize'>): Decision {
  const { rules, caller, key, stored, exists, nowMs } = at
  const { stateEpoch, startOffset } = asked
  if (stateEpoch < 0) return negative('state epoch')
  const deletes = isDeleted(asked)
  const wasDeleted = stored !== undefined && isDeleted(stored.value)
  const hasOwnEpoch = caller !== 'apache'
  const before = wasDeleted && !(hasOwnEpoch && rules.keepsDeletedEpoch) ? undefined : stored?.value
  const reusesEpoch = wasDeleted && !deletes && stateEpoch === before?.stateEpoch
  if (reusesEpoch || (before && rules.isOutdated(asked, before))) return { error: errorCode.FENCED_STATE_EPOCH }
  if (!exists) return UNKNOWN
  if (hasOwnEpoch && before && deletes === wasDeleted && rules.isRepeated(asked, before)) return UNCHANGED
  const value = {
    version: 0,
    snapshotEpoch: before?.snapshotEpoch ?? -1,
    stateEpoch,
    leaderEpoch: deletes ? 0 : (before?.leaderEpoch ?? 0),
    startOffset: startOffset < DELETED ? -1 : startOffset,
    deliveryCompleteCount: startOffset < 0 ? -1 : 0,
    progressEpoch: startOffset < 0 ? -1 : Math.max(at.leaderEpoch, before?.progressEpoch ?? -1),
    createTimestamp: nowMs,
    writeTimestamp: nowMs,
    stateBatches: [],
  }
  return { error: errorCode.NONE, record: nextSnapshot(key, value, nowMs) }
}

/** Fences earlier leaders. The same record removes the progress in records that the reader's log has lost. */
function read(at: Situation, { leaderEpoch, epochStarts = [] }: ShareStateFields<'read'>): Decision {
  const { rules, key, stored, nowMs } = at
  if (leaderEpoch < 0) return negative('leader epoch')
  if (stored === undefined || isDeleted(stored.value)) return uninitialized('Read')
  if (rules.isLeaderFenced(leaderEpoch, stored.value.leaderEpoch)) return { error: errorCode.FENCED_LEADER_EPOCH }
  if (!at.exists) return UNKNOWN
  const { startOffset, stateBatches, progressEpoch } = stored.value
  const nextEpoch = progressEpoch < 0 ? undefined : epochStarts.find(({ epoch }) => epoch > progressEpoch)
  const endOffset = Math.max(nextEpoch?.startOffset ?? Infinity, 0)
  if (startOffset > endOffset || (stateBatches.at(-1)?.lastOffset ?? -1) >= endOffset)
    return {
      error: errorCode.NONE,
      record: nextSnapshot(key, truncated({ ...stored.value, leaderEpoch }, endOffset), nowMs),
    }
  if (leaderEpoch === stored.value.leaderEpoch) return UNCHANGED
  return change(at, stored, { ...stored.value, leaderEpoch, stateBatches: [] })
}

function write(at: Situation, fields: ShareStateFields<'write'>): Decision {
  const { rules, stored } = at
  if (fields.leaderEpoch < 0) return negative('leader epoch')
  if (fields.stateEpoch < 0) return negative('state epoch')
  if (stored === undefined) return uninitialized('Write')
  const { value } = stored
  if (isDeleted(value)) return { error: errorCode.FENCED_STATE_EPOCH }
  if (rules.isLeaderFenced(fields.leaderEpoch, value.leaderEpoch)) return { error: errorCode.FENCED_LEADER_EPOCH }
  if (rules.isStateFenced(fields.stateEpoch, value.stateEpoch)) return { error: errorCode.FENCED_STATE_EPOCH }
  if (!at.exists) return UNKNOWN
  const startOffset = rules.startOffsetAfter(fields.startOffset, value.startOffset)
  // A count is valid only with the start offset that it was counted from.
  const deliveryCompleteCount = Math.max(
    fields.startOffset === startOffset ? (fields.deliveryCompleteCount ?? -1) : -1,
    value.startOffset === startOffset ? value.deliveryCompleteCount : -1,
  )
  const stateBatches = combined([], fields.stateBatches, startOffset, rules)
  // A leader of Apache Kafka does not say to which epoch its progress belongs.
  const { progressEpoch: written = -1 } = fields
  const progressEpoch = written < 0 ? -1 : Math.max(written, value.progressEpoch)
  return change(at, stored, { ...value, startOffset, deliveryCompleteCount, stateBatches, progressEpoch })
}

function change({ key, rules, updatesPerSnapshot, nowMs }: Situation, stored: StoredState, update: Update): Decision {
  assert(!isDeleted(stored.value), 'a deleted state is not updated')
  const after = updated(stored.value, update, rules)
  // A retry only waits for the commit. If it appended its records again, a write that is slower than the timeout would never succeed.
  if (isSameSnapshot(stored.value, after)) return UNCHANGED
  if (stored.updates >= updatesPerSnapshot) return { error: errorCode.NONE, record: nextSnapshot(key, after, nowMs) }
  return { error: errorCode.NONE, record: { type: 'ShareUpdate', key, value: update } }
}

function isSameSnapshot(one: Snapshot, other: Snapshot): boolean {
  return (
    one.startOffset === other.startOffset &&
    one.leaderEpoch === other.leaderEpoch &&
    one.deliveryCompleteCount === other.deliveryCompleteCount &&
    areSame(one.stateBatches, other.stateBatches)
  )
}

function negative(what: string): Decision {
  return { error: errorCode.INVALID_REQUEST, message: `The ${what} cannot be a negative number.` }
}

function uninitialized(operation: string): Decision {
  return {
    error: errorCode.INVALID_REQUEST,
    message: `${operation} operation on uninitialized share partition not allowed.`,
  }
}
