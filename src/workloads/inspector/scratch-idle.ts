/**
 * Visits a partition that is idle between the visits. Under constant traffic, the next batch repairs whatever a replica has missed,
 * so only such a partition shows whether the replicas agree without it. Most changes are made while one of them is out of sync.
 */

import { apis } from '../../protocol/apis.ts'
import { SPECIAL_TIMESTAMP } from '../../protocol/constants.ts'
import { encodeBatch } from '../../protocol/record-batch-encode.ts'
import type { Inspection, Target } from './inspection.ts'
import { lookUp } from './replica-reads.ts'
import { produce } from './replica-writes.ts'
import { createScratchLog } from './scratch-log.ts'

const TOPIC = 'scratch-idle'
const BATCH_RECORDS = 8

/** Creates the partition with one batch, or deletes some records, possibly up to the middle of a new batch. */
export async function visitIdlePartition(at: Inspection): Promise<unknown> {
  const { dice, cluster } = at
  const topic = cluster.topics.find(({ name }) => name === TOPIC)
  if (topic?.partitions[0] === undefined) {
    const created = await createScratchLog(at, TOPIC, {})
    return created && writeBatch(at, created)
  }
  const { leaderId: node, leaderEpoch, replicaNodes: replicas, isrNodes } = topic.partitions[0]
  if (node < 0 || (isrNodes.length === replicas.length && !dice.oneIn(5))) return undefined
  const target = { topic: TOPIC, topicId: topic.topicId, index: 0, leaderEpoch, replicas, node }
  const from = await (dice.oneIn(2) ? writeBatch(at, target) : startOf(at, target))
  const offset = Math.max(from ?? 0, 0) + dice.mostly(1, [2, BATCH_RECORDS], 3)
  const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset }] }]
  return at.send(apis.deleteRecords, () => ({ topics, timeoutMs: 900 }), node)
}

/** Returns its base offset. */
async function writeBatch(at: Inspection, target: Target): Promise<number | undefined> {
  const { clock, codecs } = at.world
  const record = { timestamp: clock.wallMs(), key: null, value: Uint8Array.of(at.dice.below(256)) }
  const records = Array.from({ length: BATCH_RECORDS }, () => record)
  const response = await produce(at, target, -1, encodeBatch({ baseOffset: 0, records }, codecs.crc32c))
  return response?.responses[0]?.partitionResponses[0]?.baseOffset
}

async function startOf(at: Inspection, target: Target): Promise<number | undefined> {
  return (await lookUp(at, target, SPECIAL_TIMESTAMP.earliest))?.offset
}
