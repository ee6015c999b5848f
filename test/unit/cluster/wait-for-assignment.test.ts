import { expect, test } from 'vitest'
import { startCluster } from '../../../src/cluster/start-cluster.ts'

const settings = { 'offsets.topic.num.partitions': '1' }

test('waitForAssignment returns the members, and a timeout says what is missing', async () => {
  await using cluster = await startCluster({ topics: { orders: { partitions: 2 }, refunds: {} }, settings })
  const now = (topic: string, members?: number) =>
    cluster.waitForAssignment('billing', topic, { withinMs: 0, ...(members === undefined ? {} : { members }) })
  await expect(now('orders')).rejects.toThrow(
    'the group billing was not assigned the topic orders within 0 ms: it has no members\nThere is no group billing.',
  )
  await expect(now('order')).rejects.toThrow('the topic does not exist\nThere is no topic order; did you mean orders?')
  const member = cluster.client({ clientId: 'biller' }).groupConsumer({ groupId: 'billing', topics: ['orders'] })
  while ((await member.poll(1000)).kind !== 'assigned');
  void member.poll(60_000)
  const members = await cluster.waitForAssignment('billing', 'orders', { members: 1 })
  expect(members).toMatchObject([{ clientId: 'biller', partitions: [0, 1] }])
  await expect(now('orders', 2)).rejects.toThrow('its number of members is 1, not 2')
  await expect(now('refunds')).rejects.toThrow('no member has partition 0')
  await expect(now('orders', 0)).rejects.toThrow('members must be a whole number of at least 1, not 0')
  await expect(now(undefined as never)).rejects.toThrow('waitForAssignment needs a group and a topic')
})

test('a member that has not fetched yet is not ready', async () => {
  await using cluster = await startCluster({ topics: ['orders'], settings })
  cluster.respond('ListOffsets', { delayMs: 60_000, times: Infinity })
  const member = cluster.client({ clientId: 'biller' }).groupConsumer({ groupId: 'billing', topics: ['orders'] })
  while ((await member.poll(1000)).kind !== 'assigned');
  await cluster.waitForAssignment('billing', 'orders', { fetching: false })
  await expect(cluster.waitForAssignment('billing', 'orders', { withinMs: 0 })).rejects.toThrow(
    'biller has not fetched from partition 0',
  )
})
