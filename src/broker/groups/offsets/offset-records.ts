/** A committed offset, and its record in `__consumer_offsets`. */

import type { GroupRecord, GroupRecordInput } from '../../../protocol/group-records/table.ts'
import { nearestSafeInteger } from '../../../protocol/schema.ts'
import { type Uuid, ZERO_UUID } from '../../../protocol/uuid.ts'

/** The group and partition that an offset belongs to. */
export interface OffsetKey {
  readonly group: string
  readonly topic: string
  readonly partition: number
}

/** What a group has committed for a partition. */
export interface CommittedOffset {
  /** Any int64: the broker stores it and never computes with it. */
  readonly offset: number | bigint
  /** `ZERO_UUID` if the record has no topic id. */
  readonly topicId: Uuid
  /** −1 if unknown. */
  readonly leaderEpoch: number
  /** Free text from the consumer. */
  readonly metadata: string
  /** Milliseconds since the Unix epoch. */
  readonly committedMs: number
  /** The expiry time that the client requested (versions 2 to 4). If negative, the broker's retention applies. */
  readonly expiresMs: number
}

/** An offset that is in the log. */
export interface LoggedOffset extends CommittedOffset {
  /** The offset of its record in `__consumer_offsets`. */
  readonly recordOffset: number
}

/** The version that Kafka 4.4 writes. It has the topic id. */
const VERSION = 4
/** The only version with an expiry time. */
const VERSION_WITH_EXPIRY = 1

export function offsetRecord(key: OffsetKey, committed: CommittedOffset): GroupRecordInput {
  const { committedMs: commitTimestamp, expiresMs: expireTimestamp, ...fields } = committed
  const version = expireTimestamp < 0 ? VERSION : VERSION_WITH_EXPIRY
  return { type: 'OffsetCommit', key, value: { version, ...fields, commitTimestamp, expireTimestamp } }
}

/** The record that deletes an offset. */
export function offsetTombstone(key: OffsetKey): GroupRecordInput {
  return { type: 'OffsetCommit', key, value: null }
}

/** Whether the offset was committed for an earlier topic with the same name as the one that has this id. */
export function isOfEarlierTopic({ topicId }: CommittedOffset, currentId: Uuid): boolean {
  return topicId !== ZERO_UUID && topicId !== currentId
}

type OffsetValue = NonNullable<Extract<GroupRecord, { readonly type: 'OffsetCommit' | 'LegacyOffsetCommit' }>['value']>

export function offsetFrom(value: OffsetValue, recordOffset: number): LoggedOffset {
  const { offset, metadata } = value
  const topicId = 'topicId' in value ? value.topicId : ZERO_UUID
  const leaderEpoch = 'leaderEpoch' in value ? value.leaderEpoch : -1
  const committedMs = nearestSafeInteger(value.commitTimestamp)
  const expiresMs = 'expireTimestamp' in value ? nearestSafeInteger(value.expireTimestamp) : -1
  return { offset, topicId, leaderEpoch, metadata, committedMs, expiresMs, recordOffset }
}
