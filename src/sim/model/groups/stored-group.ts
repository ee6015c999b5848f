/**
 * What the records of `__consumer_offsets` say about one group. The values are immutable, so a request can keep the version that it
 * saw. Source: Kafka's definitions of the record types.
 */

import { readEndTxnMarker } from '../../../protocol/control-records.ts'
import { decodeGroupRecord, type GroupRecord } from '../../../protocol/group-records/table.ts'
import { unlessMalformed } from '../../../protocol/protocol-error.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import type { Batch } from '../../facts/batch.ts'
import { keysOf, type PartitionKeys } from './partition-keys.ts'

type ValueOf<Type> = NonNullable<Extract<GroupRecord, { readonly type: Type }>['value']>

export type ClassicRecord = ValueOf<'GroupMetadata'>
export type Subscriber = ValueOf<'ConsumerGroupMemberMetadata'>

export const OFFSETS_TOPIC = '__consumer_offsets'

export function isOffsetsPartition(name: string): boolean {
  return name.startsWith(`${OFFSETS_TOPIC}-`)
}

/** The epoch of a static member that has left and intends to return. */
export const AWAY_EPOCH = -2
export const memberStates = { stable: 0, revoking: 1, waiting: 2 } as const

/** A member of either type of group. */
export interface Identity {
  readonly id: string
  readonly instanceId: string | null
  readonly clientId: string
}

export interface ConsumerMember extends Identity {
  readonly subscriber: Subscriber
  readonly epoch: number
  readonly previousEpoch: number
  readonly state: number
  readonly assigned: PartitionKeys
  readonly revoking: PartitionKeys
}

export interface ConsumerGroup {
  readonly epoch: number
  readonly topicsHash: string
  readonly targetEpoch: number
  readonly members: ReadonlyMap<string, ConsumerMember>
  readonly targets: ReadonlyMap<string, PartitionKeys>
  /** The topics that each pattern has matched. */
  readonly matches: ReadonlyMap<string, readonly string[]>
}

export interface StoredOffset {
  readonly topic: string
  readonly partition: number
  readonly value: Partial<ValueOf<'OffsetCommit'>> & ValueOf<'OffsetCommit' | 'LegacyOffsetCommit'>
  readonly recordOffset: number
  /** −1, unless the offset belongs to an open transaction. */
  readonly producerId: number
}

export interface StoredGroup {
  readonly classic?: ClassicRecord | undefined
  readonly consumer?: ConsumerGroup | undefined
  /** One for each partition, and those of open transactions. */
  readonly offsets: readonly StoredOffset[]
}

export interface LoggedRecord {
  readonly record: GroupRecord
  readonly recordOffset: number
  readonly producerId: number
}

/** The records of a batch by group. Those that cannot be decoded are skipped, as a coordinator skips them. */
export function recordsByGroup({ header, bytes }: Batch): ReadonlyMap<string, readonly LoggedRecord[]> {
  const groups = new Map<string, LoggedRecord[]>()
  const producerId = header.isTransactional ? header.producerId : -1
  for (const { offset, key, value } of header.isControl ? [] : decodeRecords(bytes, 0)) {
    const record = key === null ? undefined : unlessMalformed(() => decodeGroupRecord(key, value))
    if (record === undefined) continue
    const id = 'groupId' in record.key ? record.key.groupId : record.key.group
    groups.set(id, [...(groups.get(id) ?? []), { record, recordOffset: offset, producerId }])
  }
  return groups
}

/** The offsets that a batch commits. */
export function commitsIn(batch: Batch) {
  return [...recordsByGroup(batch)].flatMap(([group, records]) => {
    const { offsets } = records.reduce(withRecord, { offsets: [] })
    return offsets.map((one) => ({ group, key: `${one.topic}-${one.partition}`, offset: Number(one.value.offset) }))
  })
}
const none: ReadonlyMap<string, never> = new Map<string, never>()

/** The groups whose members or assignments a batch changes. */
export function groupsChangedIn(batch: Batch): readonly string[] {
  const isOfMembers = ({ record }: LoggedRecord) => !record.type.endsWith('OffsetCommit')
  return [...recordsByGroup(batch)].filter(([, records]) => records.some(isOfMembers)).map(([group]) => group)
}

export function withRecord(group: StoredGroup, { record, ...place }: LoggedRecord): StoredGroup {
  if (record.type === 'GroupMetadata') return { ...group, classic: record.value ?? undefined }
  if (record.type !== 'OffsetCommit' && record.type !== 'LegacyOffsetCommit') {
    return { ...group, consumer: withConsumerRecord(group.consumer, record) }
  }
  const { key, value } = record
  const isKept = (one: StoredOffset) => !isSamePartition(one, key) || (value && one.producerId !== place.producerId)
  const others = group.offsets.filter(isKept)
  return { ...group, offsets: value === null ? others : [...others, { ...key, value, ...place }] }
}

/**
 * Ends a transaction. Of two offsets for a partition, the later record wins. Returns the same object if the
 * transaction has no offsets of the group.
 */
export function withMarker(group: StoredGroup, { header, bytes }: Batch): StoredGroup {
  const marker = readEndTxnMarker(bytes, 0)
  if (marker === undefined || !group.offsets.some(({ producerId }) => producerId === header.producerId)) return group
  const ended = group.offsets.flatMap((one) => {
    if (one.producerId !== header.producerId) return [one]
    return marker.isAborted ? [] : [{ ...one, producerId: -1 }]
  })
  const isReplaced = (one: StoredOffset): boolean =>
    ended.some((other) => other.producerId < 0 && isSamePartition(one, other) && other.recordOffset > one.recordOffset)
  return { ...group, offsets: ended.filter((one) => one.producerId >= 0 || !isReplaced(one)) }
}

export function isSamePartition(one: Pick<StoredOffset, 'topic' | 'partition'>, other: typeof one): boolean {
  return one.topic === other.topic && one.partition === other.partition
}

const newGroup: ConsumerGroup = {
  epoch: 0,
  topicsHash: '',
  targetEpoch: 0,
  members: none,
  targets: none,
  matches: none,
}
const unassigned = { epoch: 0, previousEpoch: 0, state: memberStates.stable, assigned: [], revoking: [] }
const undescribed = { instanceId: null, clientId: '', subscriber: {} as Subscriber }

function withConsumerRecord(before: ConsumerGroup | undefined, record: GroupRecord): ConsumerGroup | undefined {
  const { type, key, value } = record
  if (before === undefined && value === null) return undefined
  const group = before ?? newGroup
  const id = 'memberId' in key ? key.memberId : ''
  // Compaction can leave the assignment of a member before its metadata.
  const member = group.members.get(id) ?? { id, ...undescribed, ...unassigned }
  const withMember = (fields: Partial<ConsumerMember> | null) => ({
    ...group,
    members: withEntry(group.members, id, fields && { ...member, ...fields }),
  })
  switch (type) {
    case 'ConsumerGroupMetadata':
      return value === null ? undefined : { ...group, epoch: value.epoch, topicsHash: value.metadataHash }
    case 'ConsumerGroupTargetAssignmentMetadata':
      return { ...group, targetEpoch: value?.assignmentEpoch ?? 0 }
    case 'ConsumerGroupTargetAssignmentMember':
      return { ...group, targets: withEntry(group.targets, id, value && keysOf(value.topicPartitions)) }
    case 'ConsumerGroupRegularExpression':
      return { ...group, matches: withEntry(group.matches, key.regularExpression, value?.topics) }
    case 'ConsumerGroupMemberMetadata':
      return withMember(value && { instanceId: value.instanceId, clientId: value.clientId, subscriber: value })
    case 'ConsumerGroupCurrentMemberAssignment': {
      if (value === null) return group.members.has(id) ? withMember(unassigned) : group
      const { memberEpoch: epoch, previousMemberEpoch: previousEpoch, state } = value
      const [assigned, revoking] = [keysOf(value.assignedPartitions), keysOf(value.partitionsPendingRevocation)]
      return withMember({ epoch, previousEpoch, state, assigned, revoking })
    }
    default:
      return before
  }
}

function withEntry<T>(map: ReadonlyMap<string, T>, key: string, value: T | null | undefined): ReadonlyMap<string, T> {
  const changed = new Map(map)
  if (value === null || value === undefined) changed.delete(key)
  else changed.set(key, value)
  return changed
}
