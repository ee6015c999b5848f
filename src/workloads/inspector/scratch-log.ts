/**
 * Takes one small log through its limits. Random sizes and times almost never meet a limit exactly, so the limits of this topic
 * are derived from the batches that it is going to get. Its timestamps repeat, go backwards or are missing.
 */

import { apis } from '../../protocol/apis.ts'
import { SPECIAL_TIMESTAMP } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import { NO_TIMESTAMP } from '../../protocol/record-batch.ts'
import { encodeBatch } from '../../protocol/record-batch-encode.ts'
import { sleep } from '../../world/sleep.ts'
import type { Inspection, Target } from './inspection.ts'
import { lookUp } from './replica-reads.ts'
import { produce } from './replica-writes.ts'

/** Timestamps are multiples of this apart, and so is `segment.ms`. */
const STEP_MS = 100
/** The time for the leader to create its log. */
const SETTLE_MS = 100

interface PlannedBatch {
  readonly bytes: Uint8Array
  readonly timestamps: readonly number[]
}

export async function exerciseScratchLog(at: Inspection): Promise<void> {
  const { dice } = at
  const batches = planBatches(at)
  const target = await createScratchLog(at, `scratch-log-${dice.below(1000)}`, limitsFor(at, batches))
  if (target === undefined) return
  for (const { bytes } of batches) if ((await produce(at, target, -1, bytes)) === undefined) return
  const timestamps = batches.flatMap((batch) => batch.timestamps)
  let startOffset = 0
  for (let round = 0; round < 3; round++) {
    await lookUp(at, target, SPECIAL_TIMESTAMP.maxTimestamp)
    for (const offsetMs of [0, dice.pick([-1, 0, 1])])
      await lookUp(at, target, Math.max(0, dice.pick(timestamps) + offsetMs))
    await read(at, target, startOffset + dice.below(timestamps.length - startOffset + 1), batches)
    if (round === 2) break
    startOffset += 1 + dice.below(timestamps.length >> 2)
    const topics = [{ name: target.topic, partitions: [{ partitionIndex: 0, offset: startOffset }] }]
    await at.send(apis.deleteRecords, () => ({ topics, timeoutMs: 500 }), target.node)
  }
}

function planBatches({ dice, world }: Inspection): readonly PlannedBatch[] {
  // Records from 1970 are deleted by the next retention check.
  const firstMs = dice.mostly(world.clock.wallMs(), [0], 6)
  const untimedOneIn = dice.pick([2, 8, 1000, 1000])
  const valueBytes = dice.pick([[10], [0, 10, 70]])
  return Array.from({ length: 7 + dice.below(4) }, (_, index) => {
    const isUntimed = dice.oneIn(untimedOneIn)
    const timestamps = dice.several(4, () => (isUntimed ? NO_TIMESTAMP : firstMs + STEP_MS * dice.below(3 + index)))
    const records = timestamps.map((timestamp) => ({
      timestamp,
      key: null,
      value: new Uint8Array(dice.pick(valueBytes)),
    }))
    return { bytes: encodeBatch({ baseOffset: 0, records }, world.codecs.crc32c), timestamps }
  })
}

/** Each limit is met exactly by some of the batches, or missed by one byte. */
function limitsFor({ dice }: Inspection, batches: readonly PlannedBatch[]): Readonly<Record<string, number | string>> {
  const near = (bytes: number) => bytes - dice.mostly(0, [1], 3)
  const largest = Math.max(...batches.map(({ bytes }) => bytes.length))
  return {
    'message.timestamp.type': 'CreateTime',
    'internal.segment.bytes': near(sizeOf(batches.slice(0, 2 + dice.below(3)))),
    'index.interval.bytes': near(sizeOf(batches.slice(0, 1 + dice.below(2)))),
    'max.message.bytes': largest - dice.mostly(0, [1], 6),
    ...(dice.oneIn(2) && { 'segment.ms': STEP_MS * (1 + dice.below(3)) }),
    ...(dice.oneIn(3) && { 'retention.bytes': near(sizeOf(batches.slice(2 + dice.below(3)))) }),
  }
}

function sizeOf(batches: readonly PlannedBatch[]): number {
  return batches.reduce((sum, { bytes }) => sum + bytes.length, 0)
}

/** Returns undefined if the topic was not created, or has no leader. */
export async function createScratchLog(
  at: Inspection,
  topic: string,
  settings: Readonly<Record<string, number | string>>,
): Promise<Target | undefined> {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value: String(value) }))
  const topics = [{ name: topic, numPartitions: 1, replicationFactor: -1, configs }]
  const created = await at.send(apis.createTopics, () => ({ topics, timeoutMs: 1000 }))
  if (created?.topics[0]?.errorCode !== errorCode.NONE) return undefined
  await sleep(at.world, SETTLE_MS)
  const { max } = apis.metadata.versions
  const request = () => ({ topics: [{ name: topic }], allowAutoTopicCreation: false })
  const [described] = (await at.send(apis.metadata, request, at.broker(), { min: max, max }))?.topics ?? []
  const [partition] = described?.partitions ?? []
  if (described === undefined || partition === undefined || partition.leaderId < 0) return undefined
  const { leaderId: node, leaderEpoch, replicaNodes: replicas } = partition
  return { topic, topicId: described.topicId, index: 0, leaderEpoch, replicas, node }
}

/** Fetches with a limit that is the size of some batches. */
function read(at: Inspection, target: Target, fetchOffset: number, batches: readonly PlannedBatch[]): Promise<unknown> {
  let endOffset = 0
  const later = batches.filter(({ timestamps }) => {
    endOffset += timestamps.length
    return endOffset > fetchOffset
  })
  const partitionMaxBytes = Math.max(1, sizeOf(later.slice(0, 2)) - at.dice.below(2))
  const { topic, topicId, node } = target
  const topics = [{ topic, topicId, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes }] }]
  return at.send(apis.fetch, () => ({ maxWaitMs: 0, minBytes: 0, topics }), node)
}
