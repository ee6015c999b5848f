import { expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import type { RawRequest } from '../../../../src/sim/programs/security/raw-connection.ts'
import { rawRequest } from '../../../../src/sim/programs/security/raw-connection.ts'
import { connected } from '../../../support/broker/raw-requests.ts'

const { NONE, THROTTLING_QUOTA_EXCEEDED } = errorCode
const timeoutMs = 5000
const create = (version: number, names = ['c', 'd']) => {
  const topics = names.map((name) => ({ name, numPartitions: 3, replicationFactor: 1, assignments: [], configs: [] }))
  return rawRequest(apis.createTopics, { topics, timeoutMs, validateOnly: false }, version)
}
const remove = (version: number) => rawRequest(apis.deleteTopics, { topicNames: ['a', 'b'], timeoutMs }, version)
const grow = (version: number) => {
  const topics = ['a', 'b'].map((name) => ({ name, count: 6, assignments: null }))
  return rawRequest(apis.createPartitions, { topics, timeoutMs, validateOnly: false }, version)
}

/** The topics a and b have three partitions each. Every client may change one partition per second, and two at once. */
async function limitedCluster(brokers = 1): Promise<BrokerCluster> {
  const settings = {
    'controller.quota.window.num': '2',
    'offsets.topic.num.partitions': '3',
    'offsets.topic.replication.factor': '1',
  }
  const cluster = await BrokerCluster.start({ brokers, settings })
  await send(cluster, create(7, ['a', 'b']))
  await cluster.run(cluster.client.setQuotas({ clientId: null }, { controller_mutation_rate: 1 }))
  await cluster.pass(600)
  return cluster
}

async function send(cluster: BrokerCluster, request: RawRequest) {
  const response = (await cluster.run(connected(cluster, (connection) => connection.request(request))))!
  const results = Object.values(response).find(Array.isArray) as unknown as { errorCode: number }[]
  return {
    codes: results.map((each) => each.errorCode),
    seconds: Math.round(Number(response['throttleTimeMs']) / 1000),
  }
}

const partitionsOf = (cluster: BrokerCluster) =>
  [...cluster.broker(1).image.topics()].flatMap(({ partitions }) => partitions).length

it.each([
  ['CreateTopics', create, 6, 3],
  ['DeleteTopics', remove, 5, -3],
  ['CreatePartitions', grow, 3, 3],
])('%s refuses the topics over the quota, and only throttles an old client', async (_, request, version, change) => {
  const strict = await limitedCluster()
  expect(await send(strict, request(version))).toEqual({ codes: [NONE, THROTTLING_QUOTA_EXCEEDED], seconds: 1 })
  expect(partitionsOf(strict)).toBe(6 + change)
  await strict.pass(1000)
  expect(await send(strict, request(version))).toEqual({ codes: [expect.any(Number), NONE], seconds: 0 })
  expect(await send(await limitedCluster(), request(version - 1))).toEqual({ codes: [NONE, NONE], seconds: 4 })
})

it("each broker mutes a connection for the controller's throttle time", async () => {
  const cluster = await limitedCluster(2)
  const { loop } = cluster.machines
  for (const id of cluster.ids) {
    const startUs = loop.nowUs
    const twice = connected(
      cluster,
      async (connection) => {
        await connection.request(create(5, [`on-${id}`]))
        return connection.request(create(5, []), 10_000)
      },
      { id },
    )
    expect(await cluster.run(twice)).toBeDefined()
    expect(loop.nowUs - startUs).toBeGreaterThan(900_000)
  }
})

it('a client over its quota creates no topic automatically, but internal topics and other clients are not affected', async () => {
  const cluster = await limitedCluster()
  await send(cluster, create(5))
  await send(cluster, rawRequest(apis.metadata, { topics: [{ name: 'automatic' }] }, 3))
  expect((await send(cluster, create(7, ['__consumer_offsets']))).codes).toEqual([NONE])
  await cluster.create('of-another', 1)
  expect(cluster.broker(1).image.topic('automatic')).toBeUndefined()
  await cluster.pass(4000)
  await send(cluster, rawRequest(apis.metadata, { topics: [{ name: 'automatic' }] }, 3))
  await cluster.until('it is created', () => cluster.broker(1).image.topic('automatic') !== undefined)
})
