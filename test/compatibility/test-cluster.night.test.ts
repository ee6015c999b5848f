/** Pauses, scripts and waits of the test cluster, as kafkajs meets them. */

import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../../src/cluster/start-cluster.ts'

const settings = {
  'offsets.topic.num.partitions': '1',
  'broker.session.timeout.ms': '1500',
  'broker.heartbeat.interval.ms': '200',
}

const kafkaOf = (brokers: string[]) =>
  new Kafka({
    brokers,
    clientId: 'shop',
    logLevel: logLevel.NOTHING,
    enforceRequestTimeout: true,
    requestTimeout: 2000,
    retry: { initialRetryTime: 50, retries: 10 },
  })

test('a consumer that starts at the latest offset gets what is written after waitForAssignment', async () => {
  await using cluster = await startCluster({ topics: { orders: { partitions: 2 } }, settings, fetchWaitMsMax: 50 })
  const consumer = kafkaOf(cluster.bootstrap).consumer({ groupId: 'billing' })
  const slow = cluster.respond('ListOffsets', { delayMs: 200, topic: 'orders', partition: 1 })
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders' })
  const keys: string[] = []
  const running = consumer.run({ eachMessage: async ({ message }) => void keys.push(String(message.key)) })
  expect(await cluster.waitForAssignment('billing', 'orders')).toMatchObject([{ clientId: 'shop', partitions: [0, 1] }])
  expect(slow.answered).toBe(1)
  const commit = cluster.respond('OffsetCommit', { delayMs: 1, group: 'billing', topic: 'orders', partition: 1 })
  const fetch = cluster.respond('Fetch', { delayMs: 1, topic: 'orders', partition: 1, broker: 1 })
  await cluster.produce('orders', [{ key: 'a', partition: 1 }])
  await Promise.all([commit.waitUntilFired(), fetch.waitUntilFired(), running])
  expect(keys).toEqual(['a'])
  await consumer.disconnect()
})

test('a request to a paused leader times out, another broker takes over, and the old leader catches up', async () => {
  await using cluster = await startCluster({ brokers: 3, topics: ['orders'], settings })
  const producer = kafkaOf(cluster.bootstrap).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    retry: { retries: 0 },
  })
  onTestFinished(() => producer.disconnect())
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ key: 'a', value: '' }] })
  const leader = await cluster.leaderOf('orders', 0)
  leader.pause()
  await expect(producer.send({ topic: 'orders', messages: [{ key: 'b', value: '' }] })).rejects.toThrow('timed out')
  await expect.poll(async () => (await cluster.leaderOf('orders', 0)).id, { timeout: 20_000 }).not.toBe(leader.id)
  await cluster.produce('orders', [{ key: 'c' }])
  const keys = async () => new Set((await cluster.records('orders')).map(({ key }) => Buffer.from(key!).toString()))
  expect(await keys()).toEqual(new Set(['a', 'c']))
  leader.resume()
  const inSync = async () => (await cluster.topics()).find(({ name }) => name === 'orders')?.partitions[0]?.isr
  await expect.poll(inSync, { timeout: 20_000 }).toHaveLength(3)
})

test('a wait on a paused broker ends soon after its timeout, and names the broker', async () => {
  await using cluster = await startCluster({ topics: ['orders'] })
  cluster.brokers[0]!.pause()
  await expect(cluster.waitForRecords('orders', [], { withinMs: 10 })).rejects.toThrow(
    'the cluster did not respond in time\nBroker 1 is paused.',
  )
})
