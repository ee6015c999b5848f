import { expect, test } from 'vitest'
import { GroupOnCluster, isShared } from '../../../../src/properties/fixtures/group-on-cluster.ts'

const settings = {
  'group.initial.rebalance.delay.ms': '100',
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '200',
}

test.each([
  { protocol: 'consumer' },
  { heartbeatIntervalMs: 200, assignors: ['range'] },
  { heartbeatIntervalMs: 200, assignors: ['cooperative-sticky'] },
] as const)('a member that polls while it leaves does not join again: %j', async (options) => {
  const group = await GroupOnCluster.start(settings, options)
  const stays = group.join()
  const leaves = group.join()
  await group.pollUntil(() => isShared(stays, leaves) && stays.read.length + leaves.read.length >= 20, stays, leaves)

  await group.cluster.run(Promise.all([leaves.consumer.leave(), leaves.poll().then(() => leaves.poll())]))
  for (let polls = 0; polls < 20 && !isShared(stays); polls++) await group.cluster.run(stays.poll())
  expect(stays.partitions).toEqual([0, 1, 2, 3])
})

test('a member that leaves while its JoinGroup waits does not join again', async () => {
  const group = await GroupOnCluster.start(settings, { heartbeatIntervalMs: 200 })
  const stays = group.join()
  const leaves = group.join()
  await group.pollUntil(() => isShared(stays), stays)
  await group.cluster.run(leaves.poll())
  const { generation } = stays.consumer

  await group.cluster.run(leaves.consumer.leave())
  for (let polls = 0; polls < 20; polls++) await group.cluster.run(stays.poll())
  expect(stays.consumer.generation).toBeGreaterThan(generation)
  expect(stays.partitions).toEqual([0, 1, 2, 3])
})
