/** What a program gets wrong that nobody compiles: every function of the package names it. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  Broker,
  benchmark,
  type Cluster,
  createRealWorld,
  generatePlan,
  nodeHost,
  shrink,
  simulate,
  startCluster,
} from '../../src/index.ts'

let cluster: Cluster
beforeAll(async () => {
  cluster = await startCluster({ topics: ['orders'] })
})
afterAll(() => cluster.close())

const any = (value: unknown): never => value as never
const plan = generatePlan(1)

const calls: readonly (readonly [string, () => unknown, string])[] = [
  [
    'client',
    () => cluster.client(any({ clientid: 'a' })),
    'the options object of a client has no field clientid; did you mean clientId?',
  ],
  [
    'client',
    () => cluster.client(any({ retryBackoffMs: '5' })),
    'retryBackoffMs in the options object of a client must be a number, not "5"',
  ],
  [
    'producer',
    () => cluster.client().producer(any({ linger: 5 })),
    'the options object of a producer has no field linger',
  ],
  [
    'producer',
    () => cluster.client().producer(any({ acks: 'leader' })),
    'acks in the options object of a producer must be one of "all", 0, 1, -1, not "leader"',
  ],
  [
    'consumer',
    () => cluster.client().consumer(any({ groupId: 'a' })),
    'the options object of a consumer has no field groupId',
  ],
  [
    'groupConsumer',
    () => cluster.client().groupConsumer(any({ groupId: 'a', topic: 'orders' })),
    'the options object of a group consumer has no field topic',
  ],
  [
    'groupConsumer',
    () => cluster.client().groupConsumer(any({ topics: ['orders'] })),
    '`groupId` must be a string that is not empty',
  ],
  ['createTopics', () => cluster.client().createTopics([any({ name: 'a', partitions: 3 })]), 'has no field partitions'],
  ['waitForRecords', () => cluster.waitForRecords('orders', [], any({ within: 1 })), 'has no field within'],
  [
    'waitForRecords',
    () => cluster.waitForRecords('orders', [any({ keys: 'a' })]),
    'an expected record has no field keys',
  ],
  ['generatePlan', () => generatePlan(any('7')), 'a seed is a whole number from 0 on, not 7'],
  [
    'generatePlan',
    () => generatePlan(7, any({ mutants: 'a' })),
    'the options object of generatePlan has no field mutants',
  ],
  [
    'generatePlan',
    () => generatePlan(7, any({ profile: 'a' })),
    'profile in the options object of generatePlan must be one of "default"',
  ],
  ['simulate', () => simulate(any({}), nodeHost()), 'this plan cannot be simulated: it has no version'],
  ['simulate', () => simulate(plan, any(undefined)), 'simulate takes a plan and a host; nodeHost() makes one'],
  [
    'simulate',
    () => simulate(plan, nodeHost(), any({ recrod: true })),
    'the options object of simulate has no field recrod',
  ],
  ['shrink', () => shrink(plan, any({})), 'shrink needs the function fails'],
  ['benchmark', () => benchmark(any({ repeats: 1 })), 'the options object of benchmark has no field repeats'],
  [
    'benchmark',
    () => benchmark({ settings: any({ repeat: 1 }) }),
    'the settings object of benchmark has no field repeat',
  ],
  [
    'createRealWorld',
    () => createRealWorld(any({ dir: 'data' })),
    'the options object of createRealWorld has no field dir',
  ],
  [
    'Broker.start',
    () => Broker.start(any({}), any({ port: 9092 })),
    'the options object of Broker.start has no field port',
  ],
  [
    'Broker.start',
    () => Broker.start(any({}), any({ settings: { 'num.partitions': 3 } })),
    'num.partitions in the settings must be a string, not 3; did you mean "3"?',
  ],
]

describe('an option that does not exist, or has a value of another type, is named by', () => {
  test.each(calls)('%s (%#)', async (_, call, message) => {
    // Some throw, some reject.
    await expect((async () => await call())()).rejects.toThrow(message)
  })
})

test('an option that is undefined has its default', async () => {
  const producer = cluster.client(any({ retryBackoffMs: undefined })).producer(any({ lingerMs: undefined }))
  expect(await producer.send({ topic: 'orders', value: 'a' })).toMatchObject({ kind: 'acknowledged' })
})
