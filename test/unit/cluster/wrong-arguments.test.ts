import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Cluster } from '../../../src/cluster/cluster.ts'
import { startCluster } from '../../../src/cluster/start-cluster.ts'

let cluster: Cluster
beforeAll(async () => {
  cluster = await startCluster({ topics: ['orders'] })
})
afterAll(() => cluster.close())

/** As a caller in JavaScript. */
const any = (value: unknown): never => value as never

describe('a wrong argument is refused by name', () => {
  test.each([
    [{ topic: ['a'] }, 'the options object of startCluster has no field topic; did you mean topics?'],
    [{ brokers: '3' }, 'brokers in the options object of startCluster must be a number, not "3"'],
    [{ advertise: 'a:b' }, 'advertise is HOST or HOST:PORT, such as host.docker.internal, not a:b'],
    [{ advertise: 'a', settings: { listeners: 'PLAINTEXT://:0' } }, 'advertise and listeners cannot be combined'],
    [{ brokers: 3, settings: { listeners: 'PLAINTEXT://:0' } }, 'listeners can only be set for a single broker'],
    [
      { settings: { 'num.partitions': 3 } },
      'num.partitions in the settings must be a string, not 3; did you mean "3"?',
    ],
    [{ topics: [{ name: 'a' }] }, "the name of a topic must be text, not { name: 'a' }"],
    [{ topics: { a: { partition: 3 } } }, 'the topic a has no field partition; did you mean partitions?'],
    [
      { topics: { a: { configs: { 'retention.ms': 1 } } } },
      'retention.ms in the configs of the topic a must be a string, not 1; did you mean "1"?',
    ],
  ])('startCluster(%j)', async (options, message) => {
    await expect(startCluster(any(options))).rejects.toThrow(message)
  })

  test.each([
    ['text', 'a record must be an object, not "text"'],
    [{ timestamp: 1 }, 'a record has no field timestamp; did you mean timestampMs?'],
    [{ value: 5 }, 'value in a record must be text, bytes, null, or an object to be written as JSON, not 5'],
    [{ value: new Map([['a', 1]]) }, 'its value (Map) cannot be written as JSON'],
    [{ value: Promise.resolve('not awaited') }, 'its value (Promise) cannot be written as JSON'],
    [{ headers: { a: undefined } }, 'the header a of a record must be text, bytes, null, or an object'],
  ])('produce of %j', async (record, message) => {
    await expect(cluster.produce('orders', [any(record)])).rejects.toThrow(message)
    expect(await cluster.records('orders')).toEqual([])
  })

  test('advance and respond', async () => {
    await expect(cluster.advance(any({ weeks: 1 }))).rejects.toThrow('a length of time has no field weeks')
    expect(() => cluster.respond('Produce', any({ err: 'X' }))).toThrow('a scripted answer has no field err')
  })
})

test('objects are written as JSON, and a topic that is not there is created', async () => {
  await cluster.produce('new', [{ key: { id: 7 }, value: { total: 30 } }])
  await cluster.waitForRecords('new', [{ key: '{"id":7}', value: '{"total":30}' }])
})

test("the cluster's client writes objects as JSON too", async () => {
  const producer = cluster.client().producer({ lingerMs: 0 })
  const headers = [{ key: 'path', value: ['a', 'b'] }]
  await cluster.createTopics(['objects'])
  await producer.send({ topic: 'objects', key: { id: 7 }, value: { total: 30 }, headers })
  await cluster.waitForRecords('objects', [{ key: '{"id":7}', value: '{"total":30}', headers: { path: '["a","b"]' } }])
  expect(await producer.send({ topic: 'objects', value: { total: 30n } })).toMatchObject({
    message: 'a record for objects was not sent: its value (Object) cannot be written as JSON',
  })
})

test('if topics are not created automatically, the advice is to create the topic', async () => {
  await using strict = await startCluster({ settings: { 'auto.create.topics.enable': 'false' } })
  await expect(strict.produce('new', [{ value: 'a' }])).rejects.toThrow(
    "there is no topic new; create it first: cluster.createTopics(['new'])",
  )
})

test('a producer takes text, and refuses what it cannot send', async () => {
  const producer = cluster.client().producer()
  const headers = [{ key: 'h', value: 'ü' }]
  expect(await producer.send({ topic: 'texts', value: 'no such topic', key: any(7) })).toMatchObject({
    kind: 'failed',
    certainty: 'definite',
    error: 'INVALID_RECORD',
    message: 'a record for texts was not sent: its key is number; text, bytes, null and objects can be sent',
  })
  expect(await producer.send({ topic: 'texts', value: 'x', headers: any({ a: 'b' }) })).toMatchObject({
    error: 'INVALID_RECORD',
  })
  await cluster.createTopics(['texts'])
  expect(await producer.send({ topic: 'texts', key: 'k', value: 'text', headers })).toMatchObject({
    kind: 'acknowledged',
  })
  await cluster.waitForRecords('texts', [{ key: 'k', value: 'text', headers: { h: 'ü' } }])
})
