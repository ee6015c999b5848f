import { expect, test } from 'vitest'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'

test('the fetches of followers are not counted, and use up only a script that names their broker', async () => {
  await using cluster = await startCluster({ brokers: 2, topics: ['orders'] })
  const follower = 3 - (await cluster.leaderOf('orders', 0)).id
  const ofClients = cluster.respond('Fetch', { delayMs: 0 })
  const ofFollower = cluster.respond('Fetch', { delayMs: 0, clientId: `node-${follower}` })
  await cluster.produce('orders', [{ key: 'a' }])
  expect([ofClients.answered, ofFollower.answered, cluster.requestCounts]).toEqual([0, 1, {}])
  const consumer = cluster.client({ clientId: 'node-1' }).consumer()
  consumer.assign([{ topic: 'orders', partition: 0, from: 'earliest' }])
  await consumer.poll(10_000)
  expect(ofClients.answered).toBe(1)
  expect(cluster.requestCounts.Fetch).toBeGreaterThan(0)
})

test('fetchWaitMsMax shortens the long polls of consumers', async () => {
  await using cluster = await startCluster({ topics: ['orders'], fetchWaitMsMax: 5 })
  const consumer = cluster.client().consumer({ fetchMaxWaitMs: 20_000 })
  consumer.assign([{ topic: 'orders', partition: 0, from: 'earliest' }])
  void consumer.poll(20_000)
  await expect.poll(() => cluster.requestCounts.Fetch ?? 0, { timeout: 10_000 }).toBeGreaterThan(3)
})

test('rebalanceTimeoutMsMax lets a new member in before the session of a vanished one has expired', async () => {
  await using cluster = await startCluster({ topics: ['orders'], rebalanceTimeoutMsMax: 200 })
  for (const clientId of ['vanishes', 'follows']) {
    const member = cluster.client({ clientId }).groupConsumer({ groupId: 'billing', topics: ['orders'] })
    expect(await member.poll(15_000)).toMatchObject({ kind: 'assigned' })
    member.close()
  }
  expect(await cluster.groups()).toMatchObject([{ members: ['follows'] }])
})
