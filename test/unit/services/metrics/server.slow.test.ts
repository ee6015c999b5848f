import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Cluster } from '../../../../src/cluster/cluster.ts'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { scrape } from '../../../support/scrape.ts'

const TRAFFIC = 'kafka_server_brokertopicmetrics'
const REQUESTS = 'kafka_network_requestmetrics'
const records = [{ value: 'a' }, { value: 'b' }, { value: 'c' }]

describe('the metrics of one broker', () => {
  let cluster: Cluster
  let url: string
  const values = async (query = '') => Object.fromEntries(await scrape(url + query))

  beforeAll(async () => {
    cluster = await startCluster({ metrics: true, topics: ['orders', 'temporary', 'limited'] })
    url = cluster.brokers[0]!.metricsUrl
    await cluster.produce('orders', records)
  })
  afterAll(() => cluster.close())

  it('count the bytes and records in and out, and the requests', async () => {
    await cluster.records('orders')
    const all = await values()
    const bytes = all['kafka_log_log_size{topic="orders",partition="0"}']
    expect(bytes).toBeGreaterThan(61)
    expect(all).toMatchObject({
      [`${TRAFFIC}_messagesin_total{topic="orders"}`]: 3,
      [`${TRAFFIC}_bytesin_total{topic="orders"}`]: bytes,
      [`${TRAFFIC}_bytesout_total{topic="orders"}`]: bytes,
      [`${REQUESTS}_requests_total{request="CreateTopics",version="7"}`]: 1,
      [`${REQUESTS}_errors_total{request="CreateTopics",error="NONE"}`]: 3,
      [`${REQUESTS}_totaltimems_count{request="CreateTopics"}`]: 1,
      'kafka_topic_partition_current_offset{topic="orders",partition="0"}': 3,
      kafka_controller_kafkacontroller_activecontrollercount: 1,
    })
    expect(all[`${REQUESTS}_totaltimems{request="FetchConsumer",quantile="0.99"}`]).toBeGreaterThan(0)
    expect(all['kafka_server_socket_server_metrics_connection_count{listener="PLAINTEXT"}']).toBeGreaterThan(0)
    expect(await values('?names=confluent')).toMatchObject({ [`${TRAFFIC}_messagesinpersec{topic="orders"}`]: 3 })
  })

  it('count errors by code, and failed produces by topic', async () => {
    const script = cluster.respond('Produce', { error: 'INVALID_RECORD' })
    await cluster.client().producer().send({ topic: 'orders', value: 'refused' })
    script.cancel()
    expect(await values()).toMatchObject({
      [`${REQUESTS}_errors_total{request="Produce",error="INVALID_RECORD"}`]: 1,
      [`${TRAFFIC}_failedproducerequests_total{topic="orders"}`]: 1,
    })
  })

  it('have the lag of groups, whose names are escaped and shortened', async () => {
    const names = ['a "b"\\\nc', `${'x'.repeat(9000)}1`, `${'x'.repeat(9000)}2`]
    for (const name of names)
      await cluster.client().setCommittedOffsets(name, [{ topic: 'orders', partition: 0, offset: 1 }])
    const all = await values()
    expect(all).toMatchObject({
      'kafka_consumergroup_lag{consumergroup="a \\"b\\"\\\\\\nc",topic="orders",partition="0"}': 2,
      'kafka_consumergroup_current_offset_sum{consumergroup="a \\"b\\"\\\\\\nc",topic="orders"}': 1,
      kafka_coordinator_group_groupmetadatamanager_numgroupsempty: 3,
    })
    expect(Math.max(...Object.keys(all).map(({ length }) => length))).toBeLessThan(400)
  })

  it('have the rate and the throttle time of a client with a quota', async () => {
    const client = cluster.client({ clientId: 'slow' })
    await client.setQuotas({ clientId: 'slow' }, { producer_byte_rate: 1000 })
    await client.producer().send({ topic: 'limited', value: new Uint8Array(20_000) })
    const all = await values()
    expect(all['kafka_server_produce_byte_rate{user="",client_id="slow"}']).toBeGreaterThan(1800)
    expect(all['kafka_server_produce_throttle_time{user="",client_id="slow"}']).toBeGreaterThan(10_000)
    expect(all[`${REQUESTS}_throttletimems_sum{request="Produce"}`]).toBeGreaterThan(10_000)
  })

  it('drop a deleted topic, but keep it in the totals', async () => {
    await cluster.produce('temporary', records)
    await cluster.client().setCommittedOffsets('reader', [{ topic: 'temporary', partition: 0, offset: 1 }])
    const before = await values()
    await cluster.client().deleteTopics(['temporary'])
    const after = await values()
    const ofTopic = (all: object) => Object.keys(all).filter((series) => series.includes('"temporary"'))
    expect(ofTopic(before).length).toBeGreaterThan(20)
    expect(ofTopic(after)).toEqual([])
    expect(after[`${TRAFFIC}_messagesin_total`]).toBeGreaterThanOrEqual(before[`${TRAFFIC}_messagesin_total`]!)
  })

  it('show a stall of the event loop', async () => {
    await values()
    await new Promise((resolve) => setTimeout(resolve, 25))
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60)
    await new Promise((resolve) => setTimeout(resolve, 15))
    expect((await values())['nodejs_eventloop_lag_max_seconds']).toBeGreaterThan(0.04)
  })

  it.each([
    ['GET', '/', 404, 'at /metrics'],
    ['POST', '/metrics', 405, 'use GET'],
    ['GET', '/metrics?names=jmx', 400, 'strimzi or confluent'],
  ])('refuse %s %s with %d', async (method, path, status, advice) => {
    const response = await fetch(new URL(path, url), { method })
    expect([response.status, await response.text()]).toEqual([status, expect.stringContaining(advice)])
  })

  it('end with a kill, and start from zero at the same address', async () => {
    cluster.brokers[0]!.kill()
    await expect(values()).rejects.toThrow('fetch failed')
    await cluster.brokers[0]!.start()
    expect(await values()).toMatchObject({ [`${TRAFFIC}_bytesout_total`]: 0 })
  })
})

it('a cluster without metrics says how to get them', async () => {
  await using cluster = await startCluster()
  expect(() => cluster.brokers[0]!.metricsUrl).toThrow('metrics: true')
})
