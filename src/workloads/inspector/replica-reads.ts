/** Requests that read a broker's replicas. Their arguments are near the boundaries of the log, where errors are likely. */

import { apis } from '../../protocol/apis.ts'
import { REPLICA_ID, SPECIAL_TIMESTAMP } from '../../protocol/constants.ts'
import type { Inspect, Inspection, Target } from './inspection.ts'

/** The fetches of one operation. They follow a redirection to another replica (KIP-392). */
const fetchesMax = 3

export const replicaReads: Readonly<Record<string, Inspect>> = {
  ListOffsets: listOffsets,
  Fetch: fetch,
  OffsetForLeaderEpoch: epochEnds,
  DescribeProducers: (at) => {
    const { topic, index, node } = at.target()
    const topics = [{ name: at.dice.mostly(topic, ['no spaces'], 16), partitionIndexes: [index] }]
    return at.send(apis.describeProducers, () => ({ topics }), node)
  },
  DescribeLogDirs: (at) => {
    const { topic, index, node } = at.target()
    return at.send(
      apis.describeLogDirs,
      () => ({ topics: at.dice.oneIn(2) ? null : [{ topic, partitions: [index] }] }),
      node,
    )
  },
  AlterReplicaLogDirs: async (at) => {
    const { topic, index, node } = at.target()
    const described = await at.send(apis.describeLogDirs, () => ({ topics: [] }), node)
    const path = at.dice.mostly(described?.results[0]?.logDir ?? '', ['/no/such/directory'])
    await at.send(
      apis.alterReplicaLogDirs,
      () => ({ dirs: [{ path, topics: [{ name: topic, partitions: [index] }] }] }),
      node,
    )
  },
}

/** Looks up the largest timestamp, and then times near it and the other special values. */
async function listOffsets(at: Inspection): Promise<void> {
  const { dice } = at
  const target = at.target()
  const largest = (await lookUp(at, target, SPECIAL_TIMESTAMP.maxTimestamp))?.timestamp ?? -1
  const timeMs = largest > 0 ? largest : at.world.clock.wallMs()
  await lookUp(at, target, Math.max(0, timeMs + dice.pick([0, 1, -1, -dice.below(1000), -dice.below(10_000)])))
  await lookUp(
    at,
    target,
    dice.pick([
      0,
      SPECIAL_TIMESTAMP.latest,
      SPECIAL_TIMESTAMP.latest,
      SPECIAL_TIMESTAMP.earliest,
      SPECIAL_TIMESTAMP.earliest,
      -4,
      -5,
      -6,
      -7,
    ]),
  )
}

export async function lookUp(at: Inspection, target: Target, timestamp: number) {
  const { dice } = at
  const wanted = { partitionIndex: target.index, currentLeaderEpoch: at.currentEpoch(target), timestamp }
  const request = (version: number) => ({
    replicaId: dice.mostly(-1, [REPLICA_ID.debugging], 6),
    isolationLevel: version < 2 ? 0 : dice.mostly(0, [1]),
    topics: [{ name: target.topic, partitions: dice.mostly([wanted], [[wanted, wanted]], 24) }],
    timeoutMs: 1000,
  })
  return (await at.send(apis.listOffsets, request, target.node))?.topics[0]?.partitions[0]
}

/** Asks where some epochs end, and then fetches near those ends, as a reader does whose last record had such an epoch. */
async function epochEnds(at: Inspection): Promise<void> {
  const { dice } = at
  const target = at.target()
  const { topic, topicId, index: partition, node } = target
  const partitions = dice.several(3, () => ({
    partition,
    currentLeaderEpoch: at.currentEpoch(target),
    leaderEpoch: dice.below(target.leaderEpoch + 2),
  }))
  const response = await at.send(apis.offsetForLeaderEpoch, () => ({ topics: [{ topic, partitions }] }), node)
  for (const [index, { endOffset }] of response?.topics[0]?.partitions.entries() ?? []) {
    if (endOffset < 0) continue
    const position = {
      partition,
      fetchOffset: endOffset + dice.pick([-1, 0, 0, 1]),
      lastFetchedEpoch: partitions[index]?.leaderEpoch ?? -1,
      partitionMaxBytes: 1,
    }
    const request = (version: number) => ({
      maxWaitMs: 0,
      minBytes: 0,
      topics: [{ topic, topicId, partitions: [{ ...position, ...(version < 12 && { lastFetchedEpoch: -1 }) }] }],
    })
    await at.send(apis.fetch, request, node)
  }
}

async function fetch(at: Inspection): Promise<void> {
  const { dice } = at
  const target = at.target()
  const startOffset = Math.max(0, (await lookUp(at, target, SPECIAL_TIMESTAMP.earliest))?.offset ?? 0)
  const endOffset = Math.max(
    startOffset,
    (await lookUp(at, target, SPECIAL_TIMESTAMP.latest))?.offset ?? startOffset + 10,
  )
  const rackId = dice.pick(['', ...at.cluster.brokers.map(({ rack }) => rack ?? '')])
  let { node } = target
  for (let count = 0; count < fetchesMax; count++) {
    const within = startOffset + dice.below(endOffset - startOffset + 1)
    const edges = [startOffset - 1, startOffset, endOffset - 1, endOffset, endOffset + 1, endOffset + 1000]
    const wanted = {
      partition: target.index,
      currentLeaderEpoch: at.currentEpoch(target),
      fetchOffset: dice.mostly(within, edges, 2),
      partitionMaxBytes: dice.pick([0, 1, 100, 700, 5000, 1_000_000]),
    }
    const request = (version: number) => {
      const lastFetchedEpoch = version >= 12 && dice.oneIn(4) ? dice.below(target.leaderEpoch + 1) : -1
      return {
        maxWaitMs: dice.pick([0, 0, 50]),
        minBytes: Math.min(dice.pick([0, 1, 2000]), wanted.partitionMaxBytes),
        maxBytes: dice.mostly(1_000_000, [1, 500]),
        isolationLevel: dice.mostly(0, [1], 3),
        topics: [{ topic: target.topic, topicId: target.topicId, partitions: [{ ...wanted, lastFetchedEpoch }] }],
        rackId,
      }
    }
    const redirection =
      (await at.send(apis.fetch, request, node))?.responses[0]?.partitions[0]?.preferredReadReplica ?? -1
    if (redirection >= 0) node = redirection
  }
}
