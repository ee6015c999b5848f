/**
 * kafkajs produces to the broker and administers it; our client reads what it sent. Skipped where kafkajs is not installed.
 * As a member of a group it consumes in `groups.test.ts`.
 *
 * What it cannot do: of the codecs it brings gzip alone; for the others it wants functions, and is given ours. One producer
 * with several idempotent sends at once loses records by a bug of its own (kafkajs issue 1005).
 */

import { beforeAll, describe, expect, it } from 'vitest'
import { partitionOfKey } from '../../src/client/partitioner.ts'
import { nativeCodecs } from '../../src/real/codecs.ts'
import type { CompressionCodec } from '../../src/world/codecs.ts'
import { INSTALL, type KafkaJsAdmin, type KafkaJsProducer, kafkaJs } from '../support/processes/npm-clients.ts'
import { inTests } from './real-broker.ts'
import { codecsOf, contentOf } from './topic-content.ts'

const { folder, start } = inTests()
const values = Array.from({ length: 50 }, (_, index) => `a record that is much like the others ${index}`)
const messages = values.map((value) => ({ key: null, value: Buffer.from(value) }))

function kafka(address: string) {
  return new kafkaJs!.Kafka({ clientId: 'kafkajs', brokers: [address], logLevel: 0 })
}

async function producing(
  address: string,
  config: Readonly<Record<string, unknown>>,
  act: (producer: KafkaJsProducer) => Promise<void>,
): Promise<void> {
  const producer = kafka(address).producer(config)
  await producer.connect()
  await act(producer)
  await producer.disconnect()
}

async function administering(address: string, act: (admin: KafkaJsAdmin) => Promise<void>): Promise<void> {
  const admin = kafka(address).admin()
  await admin.connect()
  await act(admin)
  await admin.disconnect()
}

describe.skipIf(kafkaJs === undefined)(`with kafkajs (${INSTALL})`, () => {
  beforeAll(() => {
    const { CompressionCodecs, CompressionTypes } = kafkaJs!
    for (const [type, codec] of [
      [CompressionTypes.Snappy, 'snappy'],
      [CompressionTypes.LZ4, 'lz4'],
      [CompressionTypes.ZSTD, 'zstd'],
    ] as const) {
      CompressionCodecs[type!] = () => ({
        compress: async ({ buffer }) => Buffer.from(nativeCodecs.compress(codec, buffer)),
        decompress: () => Promise.reject(new Error('nothing is consumed')),
      })
    }
  })

  it.each([
    ['acks=all', { config: {}, acks: -1 }],
    ['acks=1', { config: {}, acks: 1 }],
    ['acks=0', { config: {}, acks: 0 }],
    ['an idempotent producer', { config: { idempotent: true, maxInFlightRequests: 1 }, acks: -1 }],
  ])('records may be produced with %s', async (_what, { config, acks }) => {
    const { address, client, stop } = await start(folder())
    await client.createTopics([{ name: 'orders', numPartitions: 1 }])
    await producing(address, config, async (producer) => {
      for (let from = 0; from < messages.length; from += 10) {
        await producer.send({ topic: 'orders', acks, messages: messages.slice(from, from + 10) })
      }
    })
    // With acks=0 the client is gone before the broker has read everything.
    await expect.poll(async () => (await contentOf(client, 'orders')).map(({ value }) => value)).toEqual(values)
    await stop()
  })

  it.each([
    ['None', 'none'],
    ['GZIP', 'gzip'],
    ['Snappy', 'snappy'],
    ['LZ4', 'lz4'],
    ['ZSTD', 'zstd'],
  ] as const)(
    'batches compressed as %s are kept as they came and read',
    async (type, codec: CompressionCodec | 'none') => {
      const directory = folder()
      const { address, client, stop } = await start(directory)
      const compression = kafkaJs!.CompressionTypes[type]
      await producing(address, {}, async (producer) => {
        await producer.send({ topic: 'orders', compression, messages })
      })
      expect((await contentOf(client, 'orders')).map(({ value }) => value)).toEqual(values)
      await stop()
      expect(codecsOf(directory, 'orders')).toEqual([codec])
    },
  )

  it('keys, partitions, headers, times, null keys and null values arrive as they were sent', async () => {
    const { address, client, stop } = await start(folder())
    await client.createTopics([{ name: 'orders', numPartitions: 4 }])
    const timestampMs = Date.now() - 1000
    const timestamp = String(timestampMs)
    await producing(address, {}, async (producer) => {
      const keyed = [1, 2, 3, 4, 5].map((index) => Buffer.from(`key ${index}`))
      await producer.send({ topic: 'orders', messages: keyed.map((key) => ({ key, value: Buffer.from('keyed') })) })
      const value = Buffer.from('with all')
      const headers = { trace: Buffer.from('7'), origin: Buffer.from('here') }
      await producer.send({ topic: 'orders', messages: [{ key: null, value, partition: 3, headers, timestamp }] })
      await producer.send({ topic: 'orders', messages: [{ key: Buffer.from('gone'), value: null, partition: 2 }] })
    })
    const found = await contentOf(client, 'orders', 4)
    const keyed = found.filter(({ value }) => value === 'keyed')
    expect(keyed.map(({ key }) => key).sort()).toEqual([1, 2, 3, 4, 5].map((index) => `key ${index}`))
    for (const { key, partition } of keyed) expect(partition).toBe(partitionOfKey(Buffer.from(key!), 4))
    expect(found.filter(({ value }) => value !== 'keyed')).toMatchObject([
      { partition: 2, key: 'gone', value: null },
      { partition: 3, key: null, value: 'with all', timestampMs, headers: { trace: '7', origin: 'here' } },
    ])
    await stop()
  })

  it('topics are created, described, found by time, given partitions and settings, and deleted', async () => {
    const { address, broker, stop } = await start(folder())
    await administering(address, async (admin) => {
      const configEntries = [{ name: 'retention.ms', value: '86400000' }]
      expect(await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 2, configEntries }] })).toBe(true)
      expect(await admin.createTopics({ topics: [{ topic: 'orders' }] })).toBe(false)
      expect(await admin.listTopics()).toEqual(['orders'])
      await admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 3 }] })
      await expect
        .poll(async () => (await admin.fetchTopicMetadata({ topics: ['orders'] })).topics[0]!.partitions.length)
        .toBe(3)
      const nowMs = Date.now()
      await producing(address, {}, async (producer) => {
        const sent = [3000, 2000, 1000].map((ago) => ({ value: null, partition: 1, timestamp: String(nowMs - ago) }))
        await producer.send({ topic: 'orders', messages: sent })
      })
      expect(await admin.fetchTopicOffsets('orders')).toContainEqual({ partition: 1, offset: '3', high: '3', low: '0' })
      expect(await admin.fetchTopicOffsetsByTimestamp('orders', nowMs - 2500)).toContainEqual({
        partition: 1,
        offset: '1',
      })
      await admin.alterConfigs({
        validateOnly: false,
        resources: [{ type: 2, name: 'orders', configEntries: [{ name: 'retention.ms', value: '3600000' }] }],
      })
      const retention = async () => {
        const resources = [{ type: 2, name: 'orders', configNames: ['retention.ms'] }]
        const described = await admin.describeConfigs({ includeSynonyms: false, resources })
        return described.resources[0]!.configEntries[0]!['configValue']
      }
      await expect.poll(retention).toBe('3600000')
      expect(await admin.describeCluster()).toMatchObject({
        clusterId: broker.clusterId,
        controller: 1,
        brokers: [{ nodeId: 1 }],
      })
      await admin.deleteTopics({ topics: ['orders'] })
      await expect.poll(() => admin.listTopics()).toEqual([])
    })
    await stop()
  })
})
