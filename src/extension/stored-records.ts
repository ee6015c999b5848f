/** The simulator's batches and logs as plain data, for a user's code. Nothing that it changes reaches the model. */

import { internalTopics } from '../broker/coordinator/internal-topics.ts'
import type { ConsumedRecord } from '../client/fetched-records.ts'
import { batchTimestampType, isControlBatch, nextSequence } from '../protocol/record-batch.ts'
import { plainRecords } from '../protocol/record-batch-compression.ts'
import { RecordCursor } from '../protocol/records.ts'
import { simCodecs } from '../sim/devices/sim-codecs.ts'
import type { Batch } from '../sim/facts/batch.ts'
import type { Model } from '../sim/model/model.ts'
import type { PartitionLog, Replica } from '../sim/model/nodes/node.ts'
import type { PartitionState, ReplicaLog, StoredRecord } from './facts.ts'

const internalNames: ReadonlySet<string> = new Set(Object.values(internalTopics).map(({ name }) => name))

/** The records are views of a copy, so that a user's code cannot change the model's bytes. */
export function decodeRecords(batch: Batch, topic: string, partition: number): readonly ConsumedRecord[] {
  const bytes = batch.bytes.slice()
  const timestampType = batchTimestampType(bytes, 0)
  const records: ConsumedRecord[] = []
  const cursor = new RecordCursor(bytes, 0, plainRecords(bytes, 0, simCodecs))
  while (!isControlBatch(bytes, 0) && cursor.next()) {
    const { offset, timestamp: timestampMs, key, value, headers } = cursor.record()
    records.push({ topic, partition, offset, timestampMs, timestampType, key, value, headers })
  }
  return records
}

/** Returns none for an internal topic. */
export function storedRecords(batch: Batch, log: PartitionLog, model: Model): readonly StoredRecord[] {
  const topic = publicTopicOf(log, model)
  if (topic === undefined) return []
  const { producerId, producerEpoch, baseSequence, baseOffset } = batch.header
  return decodeRecords(batch, topic, log.index).map(({ key, value, ...rest }) => ({
    ...rest,
    topicId: log.topicId,
    key: key && Buffer.from(key),
    value: value && Buffer.from(value),
    producerId,
    producerEpoch,
    sequence: baseSequence < 0 ? -1 : nextSequence(baseSequence, rest.offset - baseOffset),
  }))
}

export function partitionStates(model: Model): readonly PartitionState[] {
  return [...model.logs.values()].flatMap((log) => partitionState(log, model) ?? [])
}

/** Returns undefined if the topic is internal or was deleted. */
export function partitionState(log: PartitionLog, model: Model): PartitionState | undefined {
  const topic = publicTopicOf(log, model)
  if (topic === undefined || log.partition === undefined) return undefined
  const { leader, replicas, isr } = log.partition
  const replica = leader < 0 ? undefined : log.replicaAt(leader)
  const { startOffset = 0, highWatermark = 0, endOffset = 0 } = replica ?? {}
  const records = recordsOf(replica, (batch) => storedRecords(batch, log, model))
  return {
    topic,
    topicId: log.topicId,
    partition: log.index,
    leader: leader < 0 ? undefined : leader,
    replicas: [...replicas],
    isr: [...isr],
    startOffset,
    highWatermark,
    endOffset,
    isCompacted: log.wasCompacted,
    get records() {
      return records()
    },
    logs: replicas.flatMap((node) => replicaLog(log, node, model) ?? []),
  }
}

/** Returns undefined if the node has no copy of the log. */
export function replicaLog(log: PartitionLog, node: number, model: Model): ReplicaLog | undefined {
  const replica = log.replicaAt(node)
  if (replica === undefined) return undefined
  const { role, leaderEpoch, startOffset, highWatermark, endOffset, batches } = replica
  const records = recordsOf(replica, (batch) =>
    storedRecords(batch, log, model).map((record) => ({ leaderEpoch: batch.header.leaderEpoch, ...record })),
  )
  return {
    node,
    role: replica.node.isDown ? 'none' : role,
    leaderEpoch,
    lastEpoch: batches.at(-1)?.header.leaderEpoch ?? -1,
    startOffset,
    // A restarted broker reports its high watermark with its role.
    highWatermark: role === 'none' ? startOffset : highWatermark,
    endOffset,
    get records() {
      return records()
    },
  }
}

/** The records that the replica has now. They are decoded when they are first read, because most listeners read few logs. */
function recordsOf<Decoded extends StoredRecord>(
  replica: Replica | undefined,
  decode: (batch: Batch) => readonly Decoded[],
): () => readonly Decoded[] {
  const startOffset = replica?.startOffset ?? 0
  const batches = replica?.batchesFrom(startOffset) ?? []
  let records: readonly Decoded[] | undefined
  return () => (records ??= batches.flatMap(decode).filter(({ offset }) => offset >= startOffset))
}

function publicTopicOf({ topicId }: PartitionLog, { topicNames }: Model): string | undefined {
  const topic = topicNames.get(topicId)
  return topic === undefined || internalNames.has(topic) ? undefined : topic
}
