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

export interface ConsumerMember {
  readonly id: string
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
export function commitsIn(
  batch: Batch,
): readonly { readonly group: string; readonly key: string; readonly offset: number }[] {
  return [...recordsByGroup(batch)].flatMap(([group, records]) =>
    records.reduce(withRecord, { offsets: [] }).offsets.map(({ topic, partition, value }) => ({
      group,
      key: `${topic}-${partition}`,
      offset: Number(value.offset),
    })),
  )
}

/** The groups whose members or assignments a batch changes. */
export function groupsChangedIn(batch: Batch): readonly string[] {
  const isOfMembers = ({ record }: LoggedRecord) =>
    record.type !== 'OffsetCommit' && record.type !== 'LegacyOffsetCommit'
  return [...recordsByGroup(batch)].filter(([, records]) => records.some(isOfMembers)).map(([group]) => group)
}

export function withRecord(group: StoredGroup, { record, ...place }: LoggedRecord): StoredGroup {
  if (record.type === 'GroupMetadata') return { ...group, classic: record.value ?? undefined }
  if (record.type !== 'OffsetCommit' && record.type !== 'LegacyOffsetCommit') {
    return { ...group, consumer: withConsumerRecord(group.consumer, record) }
  }
  const { topic, partition } = record.key
  const { value } = record
  const others = group.offsets.filter(
    (one) =>
      one.topic !== topic || one.partition !== partition || (value !== null && one.producerId !== place.producerId),
  )
  return { ...group, offsets: value === null ? others : [...others, { topic, partition, value, ...place }] }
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

/** The offsets of open transactions count too. */
export function hasOffsets({ offsets }: StoredGroup): boolean {
  return offsets.length > 0
}

export function isSamePartition(one: Pick<StoredOffset, 'topic' | 'partition'>, other: typeof one): boolean {
  return one.topic === other.topic && one.partition === other.partition
}

const newGroup: ConsumerGroup = {
  epoch: 0,
  topicsHash: '',
  targetEpoch: 0,
  members: new Map(),
  targets: new Map(),
  matches: new Map(),
}
const unassigned = { epoch: 0, previousEpoch: 0, state: memberStates.stable, assigned: [], revoking: [] }

function withConsumerRecord(before: ConsumerGroup | undefined, record: GroupRecord): ConsumerGroup | undefined {
  if (before === undefined && record.value === null) return undefined
  const group = before ?? newGroup
  switch (record.type) {
    case 'ConsumerGroupMetadata':
      return record.value === null
        ? undefined
        : { ...group, epoch: record.value.epoch, topicsHash: record.value.metadataHash }
    case 'ConsumerGroupTargetAssignmentMetadata':
      return { ...group, targetEpoch: record.value?.assignmentEpoch ?? 0 }
    case 'ConsumerGroupTargetAssignmentMember': {
      const target = record.value && keysOf(record.value.topicPartitions)
      return { ...group, targets: withEntry(group.targets, record.key.memberId, target) }
    }
    case 'ConsumerGroupRegularExpression':
      return { ...group, matches: withEntry(group.matches, record.key.regularExpression, record.value?.topics) }
    case 'ConsumerGroupMemberMetadata': {
      const { memberId: id } = record.key
      const member = record.value && { ...(group.members.get(id) ?? unassigned), id, subscriber: record.value }
      return { ...group, members: withEntry(group.members, id, member) }
    }
    case 'ConsumerGroupCurrentMemberAssignment': {
      const { memberId: id } = record.key
      const member = group.members.get(id)
      if (member === undefined && record.value === null) return group
      // Compaction can leave the assignment of a member before its metadata.
      const known = member ?? { id, subscriber: {} as Subscriber }
      return { ...group, members: withEntry(group.members, id, { ...known, ...holdingIn(record.value) }) }
    }
    default:
      return before
  }
}

function holdingIn(value: ValueOf<'ConsumerGroupCurrentMemberAssignment'> | null) {
  if (value === null) return unassigned
  const { memberEpoch: epoch, previousMemberEpoch: previousEpoch, state } = value
  const [assigned, revoking] = [keysOf(value.assignedPartitions), keysOf(value.partitionsPendingRevocation)]
  return { epoch, previousEpoch, state, assigned, revoking }
}

function withEntry<T>(map: ReadonlyMap<string, T>, key: string, value: T | null | undefined): ReadonlyMap<string, T> {
  const changed = new Map(map)
  if (value === null || value === undefined) changed.delete(key)
  else changed.set(key, value)
  return changed
}
