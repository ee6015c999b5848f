import { describe, expect, it } from 'vitest'
import { STANDARD_AUTHORIZER } from '../../../../src/broker/config/authorizer-settings.ts'
import type { Client } from '../../../../src/client/client.ts'
import type { ProducerOptions } from '../../../../src/client/options.ts'
import type { QuotaChanges, QuotaEntity } from '../../../../src/client/quota-admin.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'

const RECORD_BYTES = 5000
const record = { topic: 'orders', partition: 0, value: new Uint8Array(RECORD_BYTES) }

/** A cluster with one topic and one quota. A short window keeps the first burst small. */
async function clusterWith(entity: QuotaEntity, quotas: QuotaChanges, brokers = 1): Promise<BrokerCluster> {
  const cluster = await BrokerCluster.start({ brokers, settings: { 'quota.window.num': '2' } })
  await cluster.create('orders', brokers)
  expect(await cluster.run(cluster.client.setQuotas(entity, quotas))).toMatchObject({ kind: 'ok' })
  await cluster.until('brokers have the quota', () =>
    cluster.ids.every((id) => cluster.broker(id).image.quotas.size > 0),
  )
  return cluster
}

/** Sends records, one per batch, and returns the seconds until all are in the log. */
async function produce(cluster: BrokerCluster, client: Client, count: number, options: ProducerOptions = {}) {
  const startUs = cluster.machines.loop.nowUs
  const end = cluster.partition(1)!.log.endOffset + count
  const producer = client.producer({ batchBytes: RECORD_BYTES, ...options })
  const outcomes = await cluster.run(Promise.all(Array.from({ length: count }, () => producer.send(record))))
  expect(outcomes.filter((outcome) => 'code' in outcome)).toEqual([])
  await cluster.until('the records are in the log', () => cluster.partition(1)!.log.endOffset >= end, 60_000)
  return (cluster.machines.loop.nowUs - startUs) / 1e6
}

function fetch(cluster: BrokerCluster, sessionId: number, sessionEpoch: number, fetchOffset?: number) {
  const partitions = [{ partition: 0, fetchOffset: fetchOffset ?? 0, partitionMaxBytes: 1_000_000 }]
  const topics = fetchOffset === undefined ? [] : [{ topicId: cluster.broker(1).image.topic('orders')!.id, partitions }]
  return cluster.ask(1, apis.fetch, { maxWaitMs: 0, minBytes: 0, sessionId, sessionEpoch, topics })
}

describe('producer_byte_rate', () => {
  it.each([0, 1, 'all'] as const)('limits a producer with acks=%s to within a tenth of it', async (acks) => {
    const cluster = await clusterWith({ clientId: 'slow' }, { producer_byte_rate: 20_000 })
    const seconds = await produce(cluster, cluster.clientNamed('slow'), 120, { acks, maxInFlight: 5 })
    expect(Math.abs((120 * RECORD_BYTES) / seconds / 20_000 - 1)).toBeLessThan(0.1)
  })

  it('does not slow another client', async () => {
    const cluster = await clusterWith({ clientId: 'slow' }, { producer_byte_rate: 1000 })
    const slow = cluster.clientNamed('slow').producer()
    for (let count = 0; count < 20; count++) void slow.send(record)
    await cluster.pass(500)
    expect(await produce(cluster, cluster.clientNamed('fast'), 50)).toBeLessThan(0.5)
  })

  it('does not make requests time out while their connection is throttled', async () => {
    const cluster = await clusterWith({ clientId: 'slow' }, { producer_byte_rate: 1000 })
    const client = cluster.clientNamed('slow', { requestTimeoutMs: 1000 })
    expect(await produce(cluster, client, 8, { acks: 1, maxInFlight: 5 })).toBeGreaterThan(25)
    await cluster.pass(10_000)
    expect(cluster.partition(1)!.log.endOffset).toBe(8)
  })

  it('no longer mutes a connection once it is removed', async () => {
    const cluster = await clusterWith({ clientId: 'slow' }, { producer_byte_rate: 1 })
    const producer = cluster.clientNamed('slow').producer({ acks: 0 })
    for (let count = 0; count < 2; count++) await cluster.run(producer.send(record))
    await cluster.pass(3000)
    expect(cluster.partition(1)!.log.endOffset).toBe(1)
    await cluster.run(cluster.client.setQuotas({ clientId: 'slow' }, { producer_byte_rate: null }))
    await cluster.until('the second record is appended', () => cluster.partition(1)!.log.endOffset === 2, 1100)
  })

  it('does not hold a send beyond its delivery timeout', async () => {
    const cluster = await clusterWith({ clientId: 'slow' }, { producer_byte_rate: 1 })
    const producer = cluster.clientNamed('slow', { requestTimeoutMs: 1000 }).producer({ deliveryTimeoutMs: 3000 })
    await cluster.run(producer.send(record))
    const startUs = cluster.machines.loop.nowUs
    expect(await cluster.run(producer.send(record))).toMatchObject({ kind: 'failed' })
    expect(cluster.machines.loop.nowUs - startUs).toBeLessThan(3_100_000)
  })
})

describe('consumer_byte_rate', () => {
  it('limits a consumer to within 10 % of it, and every record arrives once', async () => {
    const cluster = await clusterWith({ clientId: 'slow' }, { consumer_byte_rate: 20_000 })
    await produce(cluster, cluster.client, 120)
    const consumer = cluster.clientNamed('slow').consumer()
    consumer.assign([{ topic: 'orders', partition: 0, from: 0 }])
    const startUs = cluster.machines.loop.nowUs
    const offsets: number[] = []
    while (offsets.length < 120) {
      const polled = await cluster.run(consumer.poll(10_000))
      if (polled.kind !== 'records' || polled.records.length === 0) throw new Error(JSON.stringify(polled))
      offsets.push(...polled.records.map(({ offset }) => offset))
    }
    const seconds = (cluster.machines.loop.nowUs - startUs) / 1e6
    expect(offsets).toEqual([...offsets.keys()])
    expect(Math.abs((120 * RECORD_BYTES) / seconds / 20_000 - 1)).toBeLessThan(0.1)
  })

  it('gives an empty response while it is exceeded, which continues a session but does not begin one', async () => {
    const cluster = await clusterWith({ user: null }, { consumer_byte_rate: 4000 })
    await produce(cluster, cluster.client, 3)
    const first = await fetch(cluster, 0, 0, 0)
    expect(first.responses[0]!.partitions[0]!.records!.length).toBeGreaterThan(RECORD_BYTES)
    expect(first.throttleTimeMs).toBeGreaterThan(0)
    // Another connection of the same user uses up the quota again, just before each of the next fetches.
    const exceed = async (): Promise<void> => {
      await cluster.pass(5000)
      const other = cluster.clientNamed('other').consumer()
      other.assign([{ topic: 'orders', partition: 0, from: 0 }])
      await cluster.run(other.poll(1000))
      other.close()
    }
    await exceed()
    const empty = await fetch(cluster, first.sessionId, 1, 2)
    expect(empty).toMatchObject({ errorCode: errorCode.NONE, sessionId: first.sessionId, responses: [] })
    expect(empty.throttleTimeMs).toBeGreaterThan(0)
    await cluster.pass(5000)
    const next = await fetch(cluster, first.sessionId, 2)
    // The last byte of the batch's base offset.
    expect(next.responses[0]!.partitions[0]!.records![7]).toBe(2)
    await exceed()
    expect(await fetch(cluster, 0, 0, 0)).toMatchObject({ errorCode: errorCode.NONE, sessionId: 0, responses: [] })
  })
})

describe('request_percentage', () => {
  it('applies to a client that poses as a follower without the permission ClusterAction', async () => {
    const settings = { 'authorizer.class.name': STANDARD_AUTHORIZER, 'allow.everyone.if.no.acl.found': 'true' }
    const cluster = await BrokerCluster.start({ brokers: 1, settings })
    await cluster.run(cluster.client.setQuotas({ user: null }, { request_percentage: 0.0001 }))
    const ask = () => cluster.ask(1, apis.listOffsets, { replicaId: 2, topics: [], timeoutMs: 1000 })
    expect((await ask()).throttleTimeMs).toBe(0)
    await cluster.run(
      cluster.client.createAcls([{ principal: 'User:admin', operation: 'All', resourceType: 'Cluster' }]),
    )
    expect((await ask()).throttleTimeMs).toBe(1000)
  })

  it('throttles any request, also one that is forwarded to the controller', async () => {
    const cluster = await clusterWith({ clientId: 'test' }, { request_percentage: 0.001 }, 3)
    for (const id of cluster.ids) {
      const { throttleTimeMs } = await cluster.ask(id, apis.listPartitionReassignments, { topics: null })
      expect(throttleTimeMs).toBe(1000)
    }
  })
})

it('replication and transaction markers are exempt from the quotas of all users', async () => {
  const cluster = await clusterWith({ user: null }, { consumer_byte_rate: 1, request_percentage: 0.0001 }, 3)
  const entity = { user: null, clientId: 'fast' }
  await cluster.run(cluster.client.setQuotas(entity, { request_percentage: 100 }))
  await cluster.pass(200)
  const client = cluster.clientNamed('fast')
  expect(await produce(cluster, client, 20)).toBeLessThan(0.5)
  const producer = client.transactionalProducer({ transactionalId: 'payments' })
  const transact = () => cluster.run(producer.transaction((transaction) => void transaction.send(record)))
  await transact()
  const startUs = cluster.machines.loop.nowUs
  for (let count = 0; count < 3; count++) expect(await transact()).toMatchObject({ kind: 'ok' })
  expect(cluster.machines.loop.nowUs - startUs).toBeLessThan(900_000)
})
