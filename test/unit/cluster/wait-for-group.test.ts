import { expect, test } from 'vitest'
import { startCluster } from '../../../src/cluster/start-cluster.ts'

test('waitForGroup waits until everything in the topic is committed', async () => {
  await using cluster = await startCluster({ topics: { orders: { partitions: 2 } } })
  await cluster.waitForGroup('billing', 'orders', { withinMs: 0 })
  await cluster.produce('orders', [
    { key: 'a', partition: 0 },
    { key: 'b', partition: 1 },
    { key: 'c', partition: 1 },
  ])
  const client = cluster.client()
  const commit = (partition: number, offset: number) =>
    client.setCommittedOffsets('billing', [{ topic: 'orders', partition, offset }])
  await commit(1, 1)
  await expect(cluster.waitForGroup('billing', 'orders', { withinMs: 50 })).rejects.toThrow(
    'the group billing did not commit all of the topic orders within 50 ms: ' +
      'partition 0 ends at 1, and nothing is committed; partition 1 ends at 2, and 1 is committed',
  )
  let isDone = false
  const waiting = cluster.waitForGroup('billing', 'orders').then(() => {
    isDone = true
  })
  await commit(0, 1)
  expect(isDone).toBe(false)
  await commit(1, 2)
  await waiting
})

test('waitForGroup fails at once if the topic does not exist', async () => {
  await using cluster = await startCluster()
  await expect(cluster.waitForGroup('billing', 'nowhere')).rejects.toThrow('nowhere')
})

test('a timeout of waitForGroup tells a misspelt name, a wrong subscription and a rebalance loop apart', async () => {
  await using cluster = await startCluster({ topics: ['orders', 'refunds'] })
  await cluster.produce('orders', [{ key: 'a' }])
  const client = cluster.client({ clientId: 'biller', retryBackoffMs: 1 })
  const member = client.groupConsumer({ groupId: 'billing', topics: ['refunds'] })
  while ((await member.poll(1000)).kind !== 'assigned');
  await expect(cluster.waitForGroup('biling', 'orders', { withinMs: 0 })).rejects.toThrow(
    'There is no group biling; did you mean billing? The groups are: billing.',
  )
  await expect(cluster.waitForGroup('billing', 'orders', { withinMs: 0 })).rejects.toThrow(
    'The group billing is Stable and has 1 member: biller (refunds-0).\nNo member is assigned a partition of orders.',
  )
  await member.leave()
  await expect(cluster.waitForGroup('billing', 'orders', { withinMs: 0 })).rejects.toThrow(
    'The group billing is Empty and has no members.',
  )
  cluster.respond('SyncGroup', { error: 'REBALANCE_IN_PROGRESS', times: Number.POSITIVE_INFINITY })
  void client.groupConsumer({ groupId: 'billing', topics: ['orders'] }).poll(60_000)
  // A busy machine needs a longer wait for enough rebalances.
  let withinMs = 150
  const message = () => {
    withinMs *= 2
    return cluster.waitForGroup('billing', 'orders', { withinMs }).catch(({ message }) => message)
  }
  await expect
    .poll(message)
    .toMatch(/is \w+Rebalance and has 1 member: biller .*\nIt got \d+ JoinGroup requests during the wait/)
})
