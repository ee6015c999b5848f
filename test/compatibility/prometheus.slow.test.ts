/** The metrics of a cluster during a failure, and Prometheus's own check of them where SAMSA_PROMTOOL names `promtool`. */

import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Cluster } from '../../src/cluster/cluster.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { run } from '../support/processes/commands.ts'
import { scrape } from '../support/scrape.ts'

const promtool = process.env['SAMSA_PROMTOOL']
const MANAGER = 'kafka_server_replicamanager'
const CONTROLLER = 'kafka_controller_kafkacontroller'
const patiently = { timeout: 20_000, interval: 200 }
let cluster: Cluster

/** The sum of a metric over its labels and the running brokers, or undefined if it has no sample. */
async function sum(name: string): Promise<number | undefined> {
  const running = cluster.brokers.filter(({ isRunning }) => isRunning)
  const series = (await Promise.all(running.map(({ metricsUrl }) => scrape(metricsUrl)))).flatMap((all) => [...all])
  const values = series.filter(([each]) => each === name || each.startsWith(`${name}{`)).map(([, value]) => value)
  return values.length === 0 ? undefined : values.reduce((a, b) => a + b)
}

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3, metrics: true })
  const client = cluster.client({ clientId: 'shop "1"' })
  await client.createTopics([
    { name: 'replicated', assignments: [[1, 2, 3]], configs: { 'min.insync.replicas': '3' } },
    { name: 'spread', assignments: [[1], [2], [3]] },
  ])
  await client.setQuotas({ clientId: null }, { producer_byte_rate: 1e7, request_percentage: 100 })
  const partitions = [0, 1, 2]
  const producer = client.producer()
  await Promise.all(
    [...partitions, ...partitions].map((partition) => producer.send({ topic: 'spread', partition, value: 'a' })),
  )
  await cluster.produce('replicated', [{ value: 'a' }])
  await client.setCommittedOffsets(
    'billing\n',
    partitions.map((partition) => ({ topic: 'spread', partition, offset: 1 })),
  )
}, 30_000)
afterAll(() => cluster.close())

it.skipIf(promtool === undefined).each(['strimzi', 'confluent'])(
  'promtool accepts the names of %s (needs SAMSA_PROMTOOL)',
  async (names) => {
    for (const { metricsUrl } of cluster.brokers) {
      const input = await (await fetch(`${metricsUrl}?names=${names}`)).text()
      expect(await run(promtool!, ['check', 'metrics'], { input })).toEqual({ code: 0, stdout: '', stderr: '' })
    }
  },
)

it('the coordinator reports the lag of partitions that other brokers lead', async () => {
  await expect.poll(() => sum('kafka_consumergroup_lag_sum'), patiently).toBe(3)
  expect(await sum('kafka_topic_partition_current_offset')).toBeGreaterThanOrEqual(7)
  expect(await sum(`${CONTROLLER}_activecontrollercount`)).toBe(1)
  expect(await sum('kafka_server_brokertopicmetrics_replicationbytesin_total')).toBeGreaterThan(0)
  expect(await sum('kafka_server_brokertopicmetrics_replicationbytesout_total')).toBeGreaterThan(0)
})

it('the loss and the return of a broker show in the ISRs, the offline partitions and the lag', async () => {
  expect(await sum(`${MANAGER}_underreplicatedpartitions`)).toBe(0)
  await cluster.brokers[2]!.stop()
  await expect.poll(() => sum(`${CONTROLLER}_offlinepartitionscount`), patiently).toBe(1)
  await expect.poll(() => sum(`${MANAGER}_underminisrpartitioncount`), patiently).toBe(1)
  await expect.poll(() => sum('kafka_consumergroup_lag'), patiently).toBe(2)
  expect(await sum('kafka_consumergroup_lag_sum')).toBeUndefined()
  expect(await sum(`${MANAGER}_isrshrinks_total`)).toBeGreaterThan(0)
  await cluster.brokers[2]!.start()
  await expect.poll(() => sum(`${MANAGER}_underreplicatedpartitions`), patiently).toBe(0)
  expect(await sum(`${MANAGER}_isrexpands_total`)).toBeGreaterThan(0)
  expect(await sum('kafka_controller_controllerstats_uncleanleaderelections_total')).toBe(0)
}, 60_000)
