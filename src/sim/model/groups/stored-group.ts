/**
 * What the records of `__consumer_offsets` say about one group. The values are immutable, so a request can keep the version that it
 * saw. Source: Kafka's definitions of the record types.
 */

import { OFFSETS_TOPIC } from '../../../protocol/constants.ts'
import { readEndTxnMarker } from '../../../protocol/control-records.ts'
import { decodeGroupRecord, type GroupRecord } from '../../../protocol/group-records/table.ts'
import { unlessMalformed } from '../../../protocol/protocol-error.ts'
import { type Batch, recordsIn } from '../../facts/batch.ts'
import { type ConsumerGroup, type ValueOf, withConsumerRecord } from './consumer-group.ts'
import { type ShareGroup, withShareRecord } from './share-group.ts'

export type ClassicRecord = ValueOf<'GroupMetadata'>

export function isOffsetsPartition(name: string): boolean {
  return name.startsWith(`${OFFSETS_TOPIC}-`)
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
  readonly share?: ShareGroup | undefined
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
  if (header.isControl) return groups
  for (const { offset, key, value } of recordsIn(bytes)) {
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

/** The groups whose members or assignments a batch changes. */
export function groupsChangedIn(batch: Batch): readonly string[] {
  const isOfMembers = ({ record }: LoggedRecord) => !record.type.endsWith('OffsetCommit')
  return [...recordsByGroup(batch)].filter(([, records]) => records.some(isOfMembers)).map(([group]) => group)
}

export function withRecord(group: StoredGroup, { record, ...place }: LoggedRecord): StoredGroup {
  if (record.type === 'GroupMetadata') return { ...group, classic: record.value ?? undefined }
  if (record.type.startsWith('ShareGroup')) return { ...group, share: withShareRecord(group.share, record) }
  if (record.type !== 'OffsetCommit' && record.type !== 'LegacyOffsetCommit') {
    return { ...group, consumer: withConsumerRecord(group.consumer, record) }
  }
  const { key, value } = record
  const isKept = (one: StoredOffset) => !isSamePartition(one, key) || (value && one.producerId !== place.producerId)
  const others = group.offsets.filter(isKept)
  return { ...group, offsets: value === null ? others : [...others, { value, ...key, ...place }] }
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
