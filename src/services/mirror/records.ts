/**
 * The records that a mirror writes about its work, in the formats of MirrorMaker 2 (KIP-382).
 *
 *     heartbeat    key [source string][target string]               value [version i16 = 0][timestamp i64]
 *     offset sync  key [topic string][partition i32]                value [upstream i64][downstream i64]
 *     checkpoint   key [group string][topic string][partition i32]  value [version i16 = 0][upstream i64][downstream i64][metadata string]
 *
 * An offset sync names one record and its copy. Ours have a header, which MirrorMaker ignores: `samsa.run`,
 * `[count i64][source topic id][target topic id]`, says that `count` records, ending with this one, are consecutive in both logs.
 * A count of 0 discards the partition's earlier offset syncs. A lease is an offset sync for a partition that cannot exist: its
 * topic is empty, its partition is −2 or, if it is confirmed, −3, and its two offsets are a producer id and a generation.
 * Checkpoints have `samsa.topic`, the id of the topic that their downstream offset belongs to.
 */

import type { TopicPartition } from '../../client/topic-partition.ts'
import { decodeMessage, encodeMessage } from '../../protocol/codec.ts'
import type { Fields } from '../../protocol/field.ts'
import { unlessMalformed } from '../../protocol/protocol-error.ts'
import type { DecodedRecord } from '../../protocol/records.ts'
import { type Decoded, int16, int32, int64, type Message, message, string, uuid } from '../../protocol/schema.ts'
import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'

/** Records that have consecutive offsets in both the source and the target. The offsets are those of the first record. */
export interface Run {
  readonly upstream: number
  readonly downstream: number
  readonly count: number
}

/** The ids of the two topics, because a topic may be deleted and created again under its name. Zero if unknown. */
export interface TopicIds {
  readonly sourceId: Uuid
  readonly targetId: Uuid
}

/** A run of a partition of the source. */
export interface OffsetSync extends TopicPartition, Run, TopicIds {}

/** A group's offset in the source, and its translation for this partition of the target. */
export interface Checkpoint extends TopicPartition {
  readonly group: string
  readonly upstream: number
  readonly downstream: number
  readonly metadata: string
  readonly targetId: Uuid
}

/** The right to write with one producer epoch. See `ownership.ts`. */
export interface Lease {
  /** Counts the leases of one direction, from 0. */
  readonly generation: number
  readonly producerId: number
  readonly isConfirmed: boolean
}

export type RecordContent = Pick<DecodedRecord, 'key' | 'value' | 'headers'>

const RESERVED = -2
const CONFIRMED = -3

const always = { versions: '0+' } as const
const layout = <const F extends Fields>(name: string, fields: F) =>
  message({ name, versions: '0', flexible: 'none' }, fields)
const place = { topic: string(always), partition: int32(always) }
const offsets = { upstream: int64(always), downstream: int64(always) }

const heartbeatKey = layout('HeartbeatKey', { source: string(always), target: string(always) })
const heartbeatValue = layout('HeartbeatValue', { version: int16(always), timestampMs: int64(always) })
const syncKey = layout('OffsetSyncKey', place)
const syncValue = layout('OffsetSyncValue', offsets)
const runHeader = layout('samsa.run', { count: int64(always), sourceId: uuid(always), targetId: uuid(always) })
const checkpointKey = layout('CheckpointKey', { group: string(always), ...place })
const checkpointValue = layout('CheckpointValue', { version: int16(always), ...offsets, metadata: string(always) })
const topicHeader = layout('samsa.topic', { targetId: uuid(always) })

/** For the topic `heartbeats` of the cluster named `target`. */
export function encodeHeartbeat(source: string, target: string, timestampMs: number): RecordContent {
  const key = encodeMessage(heartbeatKey, 0, { source, target })
  return { key, value: encodeMessage(heartbeatValue, 0, { version: 0, timestampMs }), headers: [] }
}

/** Whether the record has the format of a heartbeat. */
export function isHeartbeat({ key, value }: RecordContent): boolean {
  return decoded(heartbeatKey, key) !== undefined && decoded(heartbeatValue, value)?.version === 0
}

/** The value names the last record of the run. */
export function encodeOffsetSync(sync: OffsetSync): RecordContent {
  const { upstream, downstream, count } = sync
  return {
    key: encodeMessage(syncKey, 0, sync),
    value: encodeMessage(syncValue, 0, { upstream: upstream + count - 1, downstream: downstream + count - 1 }),
    headers: [{ key: runHeader.name, value: encodeMessage(runHeader, 0, sync) }],
  }
}

/** Returns undefined if the record is not an offset sync. One that MirrorMaker wrote is a run of one record. */
export function decodeOffsetSync(record: RecordContent): OffsetSync | undefined {
  const key = decoded(syncKey, record.key)
  const last = decoded(syncValue, record.value)
  if (key === undefined || last === undefined || key.topic === '') return undefined
  const run = headerOf(runHeader, record) ?? { count: 1, sourceId: ZERO_UUID, targetId: ZERO_UUID }
  const upstream = last.upstream - run.count + 1
  const downstream = last.downstream - run.count + 1
  return run.count < 0 || upstream < 0 || downstream < 0 ? undefined : { ...key, ...run, upstream, downstream }
}

/** For the topic of offset syncs. */
export function encodeLease({ generation, producerId, isConfirmed }: Lease): RecordContent {
  const key = encodeMessage(syncKey, 0, { topic: '', partition: isConfirmed ? CONFIRMED : RESERVED })
  return { key, value: encodeMessage(syncValue, 0, { upstream: producerId, downstream: generation }), headers: [] }
}

/** Returns undefined if the record is not a lease. */
export function decodeLease(record: RecordContent): Lease | undefined {
  const key = decoded(syncKey, record.key)
  if (key?.topic !== '' || (key.partition !== RESERVED && key.partition !== CONFIRMED)) return undefined
  const { upstream: producerId = -1, downstream: generation = -1 } = decoded(syncValue, record.value) ?? {}
  return producerId < 0 || generation < 0
    ? undefined
    : { generation, producerId, isConfirmed: key.partition === CONFIRMED }
}

/** For the topic `SOURCE.checkpoints.internal`. */
export function encodeCheckpoint(checkpoint: Checkpoint): RecordContent {
  return {
    key: encodeMessage(checkpointKey, 0, checkpoint),
    value: encodeMessage(checkpointValue, 0, { version: 0, ...checkpoint }),
    headers: [{ key: topicHeader.name, value: encodeMessage(topicHeader, 0, checkpoint) }],
  }
}

/** Returns undefined if the record is not a checkpoint. */
export function decodeCheckpoint(record: RecordContent): Checkpoint | undefined {
  const key = decoded(checkpointKey, record.key)
  const value = decoded(checkpointValue, record.value)
  if (key === undefined || value?.version !== 0) return undefined
  const { upstream, downstream, metadata } = value
  return { ...key, upstream, downstream, metadata, targetId: headerOf(topicHeader, record)?.targetId ?? ZERO_UUID }
}

/** False only if both ids are known and differ. */
export function mayBeSameTopic(one: Uuid, other: Uuid): boolean {
  return one === other || one === ZERO_UUID || other === ZERO_UUID
}

/** Applies `mayBeSameTopic` to the source and to the target. */
export function mayBeSameTopics(one: TopicIds, other: TopicIds): boolean {
  return mayBeSameTopic(one.sourceId, other.sourceId) && mayBeSameTopic(one.targetId, other.targetId)
}

function headerOf<M extends Message>(schema: M, { headers }: RecordContent): Decoded<M> | undefined {
  return decoded(schema, headers.find(({ key }) => key === schema.name)?.value ?? null)
}

function decoded<M extends Message>(schema: M, bytes: Uint8Array | null): Decoded<M> | undefined {
  return bytes === null ? undefined : unlessMalformed(() => decodeMessage(schema, 0, bytes))
}
