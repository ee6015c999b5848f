/** Which broker coordinates a group, and the topic that this depends on, on whole brokers. */

import { describe, expect, it } from 'vitest'
import { BrokerCluster, type BrokerClusterOptions } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { batchOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'

const TOPIC = '__consumer_offsets'
const GROUP = 0

async function find(cluster: BrokerCluster, keys: readonly string[] = ['group'], keyType = GROUP, broker = 1) {
  const { coordinators } = await cluster.ask(broker, apis.findCoordinator, { keyType, coordinatorKeys: keys })
  return coordinators.map(({ key, errorCode, nodeId, host, port }) => ({
    key,
    error: errorName(errorCode),
    at: `${nodeId} ${host}:${port}`,
  }))
}

/** Asks once, and lets what that began come to its end. */
async function started(options: BrokerClusterOptions = {}): Promise<BrokerCluster> {
  const cluster = await BrokerCluster.start(options)
  expect(await find(cluster)).toEqual([{ key: 'group', error: 'COORDINATOR_NOT_AVAILABLE', at: '-1 :-1' }])
  await cluster.pass(1000)
  return cluster
}

const topicIn = (cluster: BrokerCluster) => cluster.broker(1).image.topic(TOPIC)

describe('the coordinator of a group', () => {
  it('is the leader of its partition of the offsets topic, whichever broker is asked', async () => {
    const cluster = await started()
    const { partitions } = topicIn(cluster)!
    expect(partitions).toHaveLength(50)
    expect(new Set(partitions.map(({ replicas }) => replicas.length))).toEqual(new Set([3]))
    // Java's hash of "group" is 47 of 50, that of "my-group" 12.
    const expected = [47, 12].map((index) => partitions[index]!.leader).map((id) => `${id} node-${id}:9092`)
    for (const broker of cluster.ids) {
      const found = await find(cluster, ['group', 'my-group'], GROUP, broker)
      expect(found.map(({ at }) => at)).toEqual(expected)
    }
  })

  it('moves to another broker when that broker dies', async () => {
    const cluster = await started({ settings: { 'offsets.topic.num.partitions': '1' } })
    const before = topicIn(cluster)!.partitions[0]!.leader
    cluster.end(before, 'kill')
    const asked = cluster.ids.find((id) => id !== before)!
    await cluster.until('another leads', () => {
      const leader = cluster.broker(asked).image.topic(TOPIC)!.partitions[0]!.leader
      return leader >= 0 && leader !== before
    })
    const [found] = await find(cluster, ['group'], GROUP, asked)
    expect(found).toMatchObject({ error: 'NONE' })
    expect(found!.at).not.toBe(`${before} node-${before}:9092`)
  })

  it('is found with an empty error message, as in Kafka', async () => {
    const cluster = await started({ brokers: 1, settings: { 'controller.quorum.voters': '' } })
    const { coordinators } = await cluster.ask(1, apis.findCoordinator, { coordinatorKeys: ['group'] })
    expect(coordinators).toMatchObject([{ errorCode: 0, errorMessage: '' }])
  })

  it('is not created for transactional ids or unknown kinds of keys', async () => {
    const cluster = await BrokerCluster.start({ brokers: 1 })
    expect((await find(cluster, ['a', 'b'], 1)).map(({ error }) => error)).toEqual([
      'COORDINATOR_NOT_AVAILABLE',
      'COORDINATOR_NOT_AVAILABLE',
    ])
    expect((await find(cluster, ['a'], 7))[0]!.error).toBe('INVALID_REQUEST')
    expect(topicIn(cluster)).toBeUndefined()
  })
})

describe('the offsets topic', () => {
  it('waits for as many brokers as its replication factor, and logs that once', async () => {
    const cluster = await started({ brokers: 2 })
    await find(cluster)
    await cluster.pass(1000)
    expect(topicIn(cluster)).toBeUndefined()
    const told = cluster.lines.filter((line) => line.includes(TOPIC))
    expect(told).toHaveLength(1)
    expect(told[0]).toContain('offsets.topic.replication.factor')
  })

  it('has one replica on a standalone node, and stores a small segment size as internal.segment.bytes', async () => {
    const alone = { 'controller.quorum.voters': '', 'offsets.topic.segment.bytes': '1000' }
    const cluster = await started({ brokers: 1, settings: alone })
    expect(topicIn(cluster)!.partitions[0]!.replicas).toEqual([1])
    const settings = Object.fromEntries(cluster.broker(1).image.topicSettings(TOPIC))
    expect(settings).toEqual({
      'cleanup.policy': 'compact',
      'compression.type': 'producer',
      'internal.segment.bytes': '1000',
    })
    expect((await find(cluster))[0]!.at).toBe('1 node-1:9092')
  })

  it.each([
    [{}, 1],
    [{ 'offsets.topic.replication.factor': '3' }, undefined],
  ])('has one replica on the only voter of a cluster, unless the factor is set: %j', async (settings, replicas) => {
    const cluster = await started({ brokers: 1, settings })
    expect(topicIn(cluster)?.partitions[0]?.replicas.length).toBe(replicas)
    expect(cluster.lines.some((line) => line.includes('was created with replication factor 1'))).toBe(replicas === 1)
  })

  it('is internal, and refuses records from clients', async () => {
    const cluster = await started({ brokers: 1, settings: { 'controller.quorum.voters': '' } })
    const { topics } = await cluster.ask(1, apis.metadata, { topics: null })
    expect(topics.map(({ name, isInternal }) => [name, isInternal])).toEqual([[TOPIC, true]])
    const partitionData = [{ index: 0, records: batchOf() }]
    const topicData = [{ name: TOPIC, topicId: topics[0]!.topicId, partitionData }]
    const produced = await cluster.ask(1, apis.produce, { transactionalId: null, acks: 1, timeoutMs: 1000, topicData })
    expect(errorName(produced.responses[0]!.partitionResponses[0]!.errorCode)).toBe('INVALID_TOPIC_EXCEPTION')
    expect(cluster.partition(1, TOPIC)!.log.endOffset).toBe(0)
  })

  it('is created with its own settings if Metadata asks for it', async () => {
    const cluster = await BrokerCluster.start({ brokers: 1, settings: { 'controller.quorum.voters': '' } })
    await cluster.ask(1, apis.metadata, { topics: [{ name: TOPIC }], allowAutoTopicCreation: true })
    await cluster.pass(1000)
    expect(topicIn(cluster)!.partitions).toHaveLength(50)
  })
})
