/** Whole brokers on simulated machines that copy each other's partitions. */

import { describe, expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'

const value = (text: string): Uint8Array => Uint8Array.from(text, (letter) => letter.charCodeAt(0))

/** Sends records one after the other, acknowledged by all; how long each took, in virtual ms. */
async function produce(cluster: BrokerCluster, count: number, topic = 'orders'): Promise<number[]> {
  const producer = cluster.client.producer({ lingerMs: 0 })
  const { loop } = cluster.machines
  const took: number[] = []
  for (let sent = 0; sent < count; sent++) {
    const beganUs = loop.nowUs
    const outcome = await cluster.run(producer.send({ topic, partition: 0, value: value(`r${sent}`) }))
    if (outcome.kind === 'failed') throw new Error(`not acknowledged: ${JSON.stringify(outcome)}`)
    took.push((loop.nowUs - beganUs) / 1000)
  }
  return took
}

const leaderOf = (cluster: BrokerCluster): number =>
  cluster.ids.find((id) => cluster.partition(id)?.isLeader === true) ?? -1

const isrOf = (cluster: BrokerCluster, seenBy: number): readonly number[] =>
  cluster.broker(seenBy).image.topic('orders')!.partitions[0]!.isr

describe('three brokers', () => {
  it('all have a record before it is acknowledged, with no delay beyond that of the network', async () => {
    const cluster = await BrokerCluster.start()
    await cluster.create('orders', 3)
    const took = await produce(cluster, 10)
    expect(cluster.ids.map((id) => cluster.partition(id)!.log.endOffset)).toEqual([10, 10, 10])
    // The first one finds followers that have just begun.
    expect(Math.max(...took.slice(1))).toBeLessThan(50)
    expect(took[0]).toBeLessThan(200)
  })

  it('lose nothing when the leader dies, and readmit it once it has caught up', async () => {
    const cluster = await BrokerCluster.start()
    await cluster.create('orders', 3, { 'min.insync.replicas': '2' })
    await produce(cluster, 5)
    const first = leaderOf(cluster)
    cluster.end(first, 'kill')
    await produce(cluster, 5)
    const second = leaderOf(cluster)
    expect(second).not.toBe(first)
    await cluster.restart(first)
    await cluster.until('all are in sync', () => isrOf(cluster, second).length === 3)
    expect(cluster.partition(first)!.log.endOffset).toBe(10)
    const epochs = cluster.ids.map((id) => cluster.partition(id)!.log.epochs.entries)
    expect(epochs[1]).toEqual(epochs[0])
    expect(epochs[2]).toEqual(epochs[0])
  })

  it('refuse acks=all while too few are in sync, and recover by themselves afterwards', async () => {
    const cluster = await BrokerCluster.start()
    await cluster.create('orders', 3, { 'min.insync.replicas': '3' })
    await produce(cluster, 1)
    const lost = cluster.ids.find((id) => id !== leaderOf(cluster))!
    cluster.end(lost, 'kill')
    const leader = () => leaderOf(cluster)
    await cluster.until('the ISR has shrunk', () => leader() > 0 && isrOf(cluster, leader()).length === 2)
    const producer = cluster.client.producer({ lingerMs: 0, deliveryTimeoutMs: 1000 })
    const refused = await cluster.run(producer.send({ topic: 'orders', partition: 0, value: value('x') }))
    expect(refused.kind).toBe('failed')
    await cluster.restart(lost)
    await produce(cluster, 1)
  })
})
