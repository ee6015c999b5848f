/** What there is after a sequence: its topics, their settings, their offsets, every byte in them, and its transactions. */

import { apis } from '../../src/protocol/apis.ts'
import type { Arm } from './arm.ts'
import { normalised } from './normalise.ts'

const TOPIC = 2
const READ_COMMITTED = 1
const LATEST = -1
const EARLIEST = -2

/** The state of the sequence's topics, as each broker has it. */
export function stateOf(arm: Arm): Promise<unknown> {
  return Promise.all(arm.brokerIds.map((id) => stateAt(arm, id)))
}

/** The number of replicas of each partition. */
export async function replicaCountsOf(arm: Arm): Promise<unknown> {
  const topics = await arm.topics()
  return topics.map(({ name, partitions }) => ({
    name,
    counts: partitions.map(({ replicaNodes }) => replicaNodes.length).sort(),
  }))
}

async function stateAt(arm: Arm, id: number): Promise<unknown> {
  const topics = await arm.topics(id)
  if (topics.length === 0) return { topics }
  const names = topics.map(({ name }) => name!)
  const { results: settings } = await arm.ask(
    apis.describeConfigs,
    4,
    {
      resources: names.map((resourceName) => ({ resourceType: TOPIC, resourceName, configurationKeys: null })),
      includeSynonyms: true,
    },
    id,
  )
  const earliest = await offsets(arm, topics, EARLIEST, id)
  const latest = await offsets(arm, topics, LATEST, id)
  const start = (topic: string, partition: number): number => {
    const found = earliest.find(({ name }) => name === topic)?.partitions
    return found?.find(({ partitionIndex }) => partitionIndex === partition)?.offset ?? 0
  }
  const fetch = {
    maxWaitMs: 0,
    minBytes: 0,
    topics: topics.map(({ name, partitions }) => ({
      topic: name!,
      partitions: partitions.map(({ partitionIndex: partition }) => ({
        partition,
        fetchOffset: start(name!, partition),
        partitionMaxBytes: 1_048_576,
      })),
    })),
  }
  const { responses: read } = await arm.ask(apis.fetch, 12, fetch, id)
  const state = { topics, settings, earliest, latest, read }
  if (arm.known.transactionalProducers.ids.length === 0) return normalised(state, arm.known)
  const { responses: committed } = await arm.ask(apis.fetch, 12, { ...fetch, isolationLevel: READ_COMMITTED }, id)
  return normalised({ ...state, committed, ...(await transactionsOf(arm, topics, id)) }, arm.known)
}

/** What the coordinators and the partitions know about the sequence's transactions. */
async function transactionsOf(arm: Arm, topics: Awaited<ReturnType<Arm['topics']>>, broker: number) {
  const { prefix, transactionalProducers } = arm.known
  const transactionalIds = transactionalProducers.ids.map((id) => id.replace('~', prefix))
  const { transactionStates } = await arm.ask(apis.describeTransactions, 0, { transactionalIds }, broker)
  const asked = topics.map(({ name, partitions }) => ({
    name: name!,
    partitionIndexes: partitions.map(({ partitionIndex }) => partitionIndex),
  }))
  const { topics: producers } = await arm.ask(apis.describeProducers, 0, { topics: asked }, broker)
  const groups = ['g', 'h'].map((name) => ({ groupId: prefix + name, topics: asked }))
  const { groups: stableOffsets } = await arm.ask(apis.offsetFetch, 8, { groups, requireStable: true }, broker)
  const { groups: offsets } = await arm.ask(apis.offsetFetch, 8, { groups, requireStable: false }, broker)
  return { transactionStates, producers, stableOffsets, offsets }
}

async function offsets(arm: Arm, topics: Awaited<ReturnType<Arm['topics']>>, timestamp: number, broker: number) {
  const asked = topics.map(({ name, partitions }) => ({
    name: name!,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, timestamp })),
  }))
  const { topics: found } = await arm.ask(apis.listOffsets, 7, { replicaId: -1, topics: asked }, broker)
  return found
}

/** Removes what the sequence has left. */
export async function removeTopics(arm: Arm): Promise<void> {
  const topicNames = (await arm.topics()).map(({ name }) => name!)
  if (topicNames.length > 0) await arm.ask(apis.deleteTopics, 5, { topicNames, timeoutMs: 5_000 })
}
