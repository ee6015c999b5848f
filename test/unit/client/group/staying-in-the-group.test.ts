/** Situations in which a member must keep consuming, as Java's consumer does. */

import { expect, it } from 'vitest'
import { GroupOnCluster, isShared } from '../../../../src/properties/fixtures/group-on-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'

const SETTINGS = { 'group.initial.rebalance.delay.ms': '100' }

async function addPartitions({ cluster }: GroupOnCluster): Promise<void> {
  const topics = [{ name: 'events', count: 6, assignments: null }]
  await cluster.ask(1, apis.createPartitions, { topics, timeoutMs: 1000, validateOnly: false })
}

it.each(['while it was down', 'later'])(
  'a restarted static leader assigns partitions that were added %s',
  async (when) => {
    const group = await GroupOnCluster.start(SETTINGS, { groupInstanceId: 'one' })
    const before = group.join()
    await group.pollUntil(() => isShared(before), before)
    before.consumer.close()
    if (when !== 'later') await addPartitions(group)
    const after = group.join()
    await group.pollUntil(() => after.read.length > 0 || after.partitions.length > 0, after)
    if (when === 'later') await addPartitions(group)
    // Metadata is refreshed every five minutes, within a poll too.
    for (let polls = 0; polls < 10 && after.partitions.length < 6; polls++) await group.cluster.run(after.poll(310_000))
    expect(after.partitions).toHaveLength(6)
  },
)

it('a restarted static leader causes no rebalance if nothing has changed', async () => {
  const group = await GroupOnCluster.start(SETTINGS, { groupInstanceId: 'one' })
  for (const member of [group.join(), group.join()]) {
    await group.pollUntil(() => member.read.length === 20, member)
    await group.cluster.run(member.poll(10_000))
    expect([member.told, member.consumer.generation]).toEqual([['assigned 0 1 2 3'], 1])
    member.consumer.close()
  }
})

it('a member keeps its id after ILLEGAL_GENERATION, so the rebalance does not wait for its old session', async () => {
  const group = await GroupOnCluster.start(SETTINGS, { heartbeatIntervalMs: 200 })
  const member = group.join()
  await group.pollUntil(() => isShared(member), member)
  // An upgrade and a downgrade raise the generation.
  const joining = { rebalanceTimeoutMs: 1000, subscribedTopicNames: ['events'], topicPartitions: [] }
  for (const heartbeat of [{ memberEpoch: 0, ...joining }, { memberEpoch: -1 }]) {
    await group.cluster.ask(1, apis.consumerGroupHeartbeat, { groupId: 'readers', memberId: 'new', ...heartbeat })
  }
  await group.pollUntil(() => member.partitions.length === 0, member)
  for (let polls = 0; polls < 10; polls++) await group.cluster.run(member.poll())
  expect(member.partitions).toHaveLength(4)
})

it.each(['classic', 'consumer'] as const)(
  'a poll longer than maxPollIntervalMs loses nothing: %s',
  async (protocol) => {
    const group = await GroupOnCluster.start(SETTINGS, { protocol, maxPollIntervalMs: 4000 })
    const member = group.join()
    await group.pollUntil(() => member.read.length === 20, member)
    await group.cluster.run(member.poll(20_000))
    expect(member.told).toEqual(['assigned 0 1 2 3'])
  },
)

it('the coordinator matches a pattern against internal topics, and the member does not read them', async () => {
  const group = await GroupOnCluster.start({ 'offsets.topic.num.partitions': '1' }, { protocol: 'consumer' })
  const member = group.join({ topics: [], pattern: '.*' })
  await group.pollUntil(() => member.read.length >= 20, member)
  const body = { groupIds: ['readers'], includeAuthorizedOperations: false }
  const { groups } = await group.cluster.ask(1, apis.consumerGroupDescribe, body)
  const assigned = groups[0]!.members[0]!.assignment.topicPartitions.map(({ topicName }) => topicName)
  expect(assigned.sort()).toEqual(['__consumer_offsets', 'events'])
  expect(member.told).toEqual(['assigned 0 1 2 3'])
})

it.each([
  { isRemoved: true, kind: 'lost' },
  { isRemoved: false, kind: 'records' },
])('a running poll ends as soon as a commit shows that the member was removed: %j', async ({ isRemoved, kind }) => {
  const group = await GroupOnCluster.start(SETTINGS, { heartbeatIntervalMs: 20_000 })
  const member = group.join()
  await group.pollUntil(() => member.read.length === 20, member)
  const { consumer } = member
  const members = [{ memberId: consumer.groupMetadata.memberId }]
  if (isRemoved) await group.cluster.ask(1, apis.leaveGroup, { groupId: 'readers', members })
  const polled = consumer.poll(4000)
  await group.cluster.run(consumer.commit())
  await group.send(20, 24)
  expect(await group.cluster.run(polled)).toMatchObject({ kind })
})
