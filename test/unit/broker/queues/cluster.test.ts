/** Share partitions with their real coordinators, on three brokers. */

import { expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { requestsOf, textOf } from '../../../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { Peers } from '../../../../src/wire/peers.ts'
import { STATE_TOPIC, startShareCluster } from '../../../support/broker/share-group-cluster.ts'

const WAIT = { maxWaitMs: 20_000 }

async function start(value = 'x') {
  const cluster = await BrokerCluster.start({ settings: { 'share.coordinator.state.topic.num.partitions': '1' } })
  await cluster.create('orders', 3)
  const producer = cluster.client.producer()
  for (let count = 0; count < 6; count++) await cluster.run(producer.send({ topic: 'orders', value }))
  const topicId = cluster.broker(1).image.topic('orders')!.id
  const leaderOf = (topic = 'orders') => cluster.ids.find((id) => cluster.partition(id, topic)?.isLeader)!
  await cluster.ask(1, apis.findCoordinator, { keyType: 2, coordinatorKeys: [`work:${topicId}:0`] })
  await cluster.pass(1000)
  const topics = [{ topicId, partitions: [{ partition: 0, stateEpoch: 1, startOffset: 0 }] }]
  const { results } = await cluster.ask(leaderOf('__share_group_state'), apis.initializeShareGroupState, {
    groupId: 'work',
    topics,
  })
  expect(results[0]!.partitions[0]!.errorCode).toBe(errorCode.NONE)
  return { cluster, topicId, leaderOf }
}

it('with leaders killed in turn, accepted records are not delivered again and the others are', async () => {
  const { cluster, topicId, leaderOf } = await start()
  const delivered: string[] = []
  for (const offset of [1, 4, 0]) {
    const next = requestsOf('ann', topicId)
    const leader = leaderOf()
    delivered.push(textOf(await cluster.ask(leader, apis.shareFetch, next([], WAIT))))
    const acks = next([
      [offset, offset, 'accept'],
      [5, 5, 'release'],
    ])
    expect(textOf(await cluster.ask(leader, apis.shareAcknowledge, acks))).toBe('')
    cluster.end(leader, 'kill')
    await cluster.until('another broker leads', () => leaderOf() !== undefined)
    await cluster.restart(leader)
    await cluster.pass(1000)
  }
  expect(delivered).toEqual(['0-5#1', '0-0#1 2-4#1 5-5#2', '0-0#1 2-3#1 5-5#3'])
})

it('the records of a member that disconnects are released at once', async () => {
  const { cluster, topicId, leaderOf } = await start()
  const peers = new Peers({ world: cluster.clientWorld, clientId: 'ann', setupTimeoutMs: 1000 })
  const request = requestsOf('ann', topicId)([], WAIT)
  peers.request(
    { host: `node-${leaderOf()}`, port: 9092 },
    apis.shareFetch,
    () => request,
    30_000,
    () => peers.close(),
  )
  await cluster.pass(500)
  expect(textOf(await cluster.ask(leaderOf(), apis.shareFetch, requestsOf('bob', topicId)([], WAIT)))).toBe('0-5#2')
})

it('a share fetch counts against the consumer quota', async () => {
  const { cluster, topicId, leaderOf } = await start('x'.repeat(20_000))
  const ops = [{ key: 'consumer_byte_rate', value: 1000, remove: false }]
  const entries = [{ entity: [{ entityType: 'client-id', entityName: 'test' }], ops }]
  await cluster.ask(1, apis.alterClientQuotas, { entries, validateOnly: false })
  await cluster.pass(1000)
  const response = await cluster.ask(leaderOf(), apis.shareFetch, requestsOf('ann', topicId)([], WAIT))
  expect([textOf(response), response.throttleTimeMs > 0]).toEqual(['0-0#1', true])
})

it.each([
  ['the highest delivery count', { deliveryCount: 0x7fff }],
  ['a negative delivery count and an unknown state', { deliveryCount: -0x8000, deliveryState: -7 }],
  ['accepted records up to the highest offset', { lastOffset: Number.MAX_SAFE_INTEGER, deliveryState: 2 }],
])('a leader serves a stored state with %s', async (_, flaw) => {
  const { cluster, topicId, leaderOf } = await start()
  const stateBatches = [{ firstOffset: 1, lastOffset: 1, deliveryState: 0, deliveryCount: 1, ...flaw }]
  const partitions = [{ partition: 0, stateEpoch: 1, leaderEpoch: 0, startOffset: 0, stateBatches }]
  const write = { groupId: 'work', topics: [{ topicId, partitions }] }
  const { results } = await cluster.ask(leaderOf('__share_group_state'), apis.writeShareGroupState, write)
  expect(results[0]!.partitions[0]!.errorCode).toBe(errorCode.NONE)
  const next = requestsOf('ann', topicId)
  expect(textOf(await cluster.ask(leaderOf(), apis.shareFetch, next([], WAIT)))).toMatch(/^0-\d#1/)
  for (const acks of [[[0, 0, 'accept']], [], [[0, 0, 'accept']]] as const) {
    expect(textOf(await cluster.ask(leaderOf(), apis.shareFetch, next(acks)))).toMatch(/^(\d-\d#\d+ ?)*$/)
    cluster.broker(leaderOf()).checkBetweenEvents()
  }
})

it("the broker's log.retention.bytes does not delete the states of share groups", async () => {
  const settings = { 'log.retention.bytes': '0', 'log.retention.check.interval.ms': '100' }
  const { cluster, heartbeat, read } = await startShareCluster({ settings })
  await heartbeat('ann', 0)
  await cluster.pass(60_000)
  expect(cluster.partition(1, STATE_TOPIC)!.log.startOffset).toBe(0)
  cluster.end(1, 'kill')
  await cluster.restart(1)
  await cluster.pass(20_000)
  expect(await read(5)).toMatchObject({ stateEpoch: 2 })
})
