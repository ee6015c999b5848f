import { describe, expect, test } from 'vitest'
import type { Cluster } from '../../../src/cluster/cluster.ts'
import { startCluster } from '../../../src/cluster/start-cluster.ts'
import '../../../src/testing/matchers/vitest.ts'

/** Sessions end soon, so that the test need not wait for a broker that is cut off. */
const settings = { 'broker.session.timeout.ms': '1000', 'broker.heartbeat.interval.ms': '200' }
const start = (): Promise<Cluster> => startCluster({ brokers: 3, topics: ['orders'], settings })

const valuesOf = async (cluster: Cluster): Promise<string[]> =>
  (await cluster.records('orders')).map(({ value }) => new TextDecoder().decode(value!))

describe('a cluster of three whose network is cut', () => {
  test('has three replicas of each partition, and outlives the loss of their leader', async () => {
    await using cluster = await start()
    const [topic] = await cluster.topics()
    expect(topic!.partitions.map(({ replicas, isr }) => [replicas.length, isr.length])).toEqual([[3, 3]])
    await cluster.produce('orders', [{ value: 'before' }])
    const leader = await cluster.leaderOf('orders', 0)
    leader.kill()
    await cluster.produce('orders', [{ value: 'after' }])
    expect(await valuesOf(cluster)).toEqual(['before', 'after'])
  })

  test('elects another leader on the side of the majority, and has one log again once it is healed', async () => {
    await using cluster = await start()
    const old = await cluster.leaderOf('orders', 0)
    const others = cluster.brokers.map(({ id }) => id).filter((id) => id !== old.id)
    cluster.partition(old.id, others)
    await expect(cluster).not.toHaveLeader('orders', 0, { broker: old.id, withinMs: 10_000 })

    // Clients reach both sides: the old leader still believes that it leads, and takes what need not be replicated.
    const lost = cluster.client({ bootstrap: [old.address] }).producer({ acks: 1, idempotent: false })
    const sent = await lost.send({ topic: 'orders', partition: 0, value: new TextEncoder().encode('lost') })
    expect(sent).toMatchObject({ kind: 'acknowledged', offset: 0 })
    const kept = await cluster.leaderOf('orders', 0)
    const producer = cluster.client({ bootstrap: [kept.address] }).producer()
    const answer = await producer.send({ topic: 'orders', partition: 0, value: new TextEncoder().encode('kept') })
    expect(answer).toMatchObject({ kind: 'acknowledged', offset: 0 })

    cluster.heal()
    const isWhole = async () => (await cluster.topics())[0]!.partitions[0]!.isr.length
    await expect.poll(isWhole, { timeout: 10_000 }).toBe(3)
    expect(await valuesOf(cluster)).toEqual(['kept'])
  })

  test('keeps its leader if it is healed before any session expires', async () => {
    await using cluster = await startCluster({ brokers: 3, topics: ['orders'] })
    const leader = await cluster.leaderOf('orders', 0)
    const others = cluster.brokers.map(({ id }) => id).filter((id) => id !== leader.id)
    cluster.partition([leader.id], others)
    const produced = cluster.produce('orders', [{ value: 'x' }])
    cluster.heal()
    await produced
    expect(await valuesOf(cluster)).toEqual(['x'])
    expect((await cluster.leaderOf('orders', 0)).id).toBe(leader.id)
  })

  test.each([
    [[1], [2, 4], /there is no broker 4; the brokers are 1, 2, 3/],
    [[1, 2], [2, 3], /broker 2 is in both groups/],
    [[], [2], /a group needs at least one broker/],
    ['1', [2], /a group needs at least one broker/],
  ])('refuses the groups %j and %j', async (one, other, message) => {
    await using cluster = await startCluster({ brokers: 3 })
    expect(() => cluster.partition(one as number[], other)).toThrow(message)
  })
})
