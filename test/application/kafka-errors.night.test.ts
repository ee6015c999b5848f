/** An injected error has the effect that its cause has in a real cluster. The requests are sent one by one, without retries. */

import { expect, test } from 'vitest'
import type { InjectedError } from '../../src/faults/possible-errors.ts'
import { type Api, apis } from '../../src/protocol/apis.ts'
import { pathOfPackage, runMain } from '../support/applications/one-process.ts'

const head = `import kafkajs from ${pathOfPackage('kafkajs')}
import Cluster from ${pathOfPackage('kafkajs/src/cluster/index.js')}
import socketFactory from ${pathOfPackage('kafkajs/src/network/socketFactory.js')}`

const setUp = `const options = { brokers: bootstrap, clientId: 'app', logLevel: 0 }
const kafka = new kafkajs.Kafka({ ...options, clientId: 'admin' })
await kafka.admin().createTopics({ topics: [{ topic: 't' }] })
const cluster = new Cluster({ ...options, logger: kafka.logger(), socketFactory: socketFactory(), connectionTimeout: 1000 })
await cluster.connect()
const groupId = 'g'
const broker = await cluster.findGroupCoordinator({ groupId })
const say = (call) => call.then(() => 'NONE', (error) => error.type).then(console.log)
const topicData = [{ topic: 't', partitions: [{ partition: 0, messages: [{ value: 'v' }] }] }]
const produce = () => say(broker.produce({ topicData }))
let member = { memberId: '' }
async function join() {
  const groupProtocols = [{ name: 'p', metadata: Buffer.alloc(0) }]
  const { generationId, memberId } = await broker.joinGroup({ ...member, groupId, sessionTimeout: 30000, rebalanceTimeout: 30000, groupProtocols })
  member = { groupId, generationId, groupGenerationId: generationId, memberId }
  await broker.syncGroup({ ...member, groupAssignment: [] })
}
const beat = () => say(broker.heartbeat(member))
const commit = () => say(broker.offsetCommit({ ...member, topics: [{ topic: 't', partitions: [{ partition: 0, offset: '0' }] }] }))`

async function logsOf(api: Api, error: InjectedError, body: string, fields: { isExecuted?: boolean } = {}) {
  const trigger = { on: 'request', api: api.key, client: 'app', nth: 1 } as const
  const faults = [{ trigger, strike: { kind: 'error', error, ...fields } as const }]
  return (await runMain(`${setUp}\n${body}\nprocess.exit(0)`, { head, faults })).logs
}

test('a member that gets UNKNOWN_MEMBER_ID has been removed from its group', async () => {
  const members = 'console.log((await broker.describeGroups({ groupIds: [groupId] })).groups[0].members.length)'
  expect(
    await logsOf(apis.heartbeat, 'UNKNOWN_MEMBER_ID', `await join(); await beat(); await commit(); ${members}`),
  ).toEqual(['UNKNOWN_MEMBER_ID', 'UNKNOWN_MEMBER_ID', '0'])
})

test.for([
  ['ILLEGAL_GENERATION', 'ILLEGAL_GENERATION'],
  ['REBALANCE_IN_PROGRESS', 'NONE'],
] as const)('heartbeats get %s until the member rejoins, and its commits get %s', async ([error, ofCommit]) => {
  const body = 'await join(); await beat(); await beat(); await commit(); await join(); await beat()'
  expect(await logsOf(apis.heartbeat, error, body)).toEqual([error, error, ofCommit, 'NONE'])
})

test('a broker is not the coordinator until the client has looked it up again', async () => {
  const body = `await join(); await beat(); await commit(); await produce()
    await broker.findGroupCoordinator({ groupId, coordinatorType: 0 }); await beat()`
  const moved = 'NOT_COORDINATOR_FOR_GROUP'
  expect(await logsOf(apis.heartbeat, 'NOT_COORDINATOR', body)).toEqual([moved, moved, 'NONE', 'NONE'])
})

test.for([false, true])('a broker is not the leader until metadata is refreshed; executed: %s', async (isExecuted) => {
  const body = `await produce(); await produce(); await broker.metadata(['t']); await produce()
    console.log((await kafka.admin().fetchTopicOffsets('t'))[0].high)`
  const moved = 'NOT_LEADER_FOR_PARTITION'
  expect(await logsOf(apis.produce, 'NOT_LEADER_OR_FOLLOWER', body, { isExecuted })).toEqual([
    ...[moved, moved, 'NONE'],
    isExecuted ? '2' : '1',
  ])
})

test('an error waits for a request that can get it', async () => {
  const body = 'await say(broker.produce({ topicData, acks: 1 })); await produce(); await produce()'
  expect(await logsOf(apis.produce, 'NOT_ENOUGH_REPLICAS', body)).toEqual(['NONE', 'NOT_ENOUGH_REPLICAS', 'NONE'])
})

test('a throttled response has its time, and the next one comes after that time', async () => {
  const trigger = { on: 'request', api: apis.produce.key, nth: 1 } as const
  const faults = [{ trigger, strike: { kind: 'throttled-response', forMs: 2000 } as const }]
  const body = `console.log((await broker.produce({ topicData })).clientSideThrottleTime)
    // The client would wait by itself.
    for (const { requestQueue } of broker.connectionPool.pool) requestQueue.throttledUntil = -1
    const since = Date.now()
    await produce()
    console.log(Math.round((Date.now() - since) / 1000))
    process.exit(0)`
  expect((await runMain(`${setUp}\n${body}`, { head, faults })).logs).toEqual(['2000', 'NONE', '2'])
})

test('a producer that is notified of a newer epoch has been fenced', async () => {
  const body = `const producer = new kafkajs.Kafka(options).producer({ transactionalId: 'x' })
    await producer.connect()
    const transaction = await producer.transaction()
    await say(transaction.send({ topic: 't', messages: [{ value: 'v' }] }))
    await say(transaction.commit())`
  expect(await logsOf(apis.produce, 'INVALID_PRODUCER_EPOCH', body)).toEqual([
    'INVALID_PRODUCER_EPOCH',
    'INVALID_PRODUCER_EPOCH',
  ])
})
