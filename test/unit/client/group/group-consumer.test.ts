/** Members of a classic group, on whole brokers. */

import { beforeEach, describe, expect, test } from 'vitest'
import { GroupOnCluster, isShared, type Member } from '../../../../src/properties/fixtures/group-on-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'

let group: GroupOnCluster

beforeEach(async () => {
  const quick = { heartbeatIntervalMs: 200, sessionTimeoutMs: 6000 }
  group = await GroupOnCluster.start({ 'group.initial.rebalance.delay.ms': '100' }, quick)
})

/** One of two polls until they share everything. */
async function pollOn(member: Member, other: Member): Promise<void> {
  while (!isShared(member, other)) await member.poll()
}

describe('a member of a group', () => {
  test('reads all partitions while it is alone, and its successor resumes from the committed offsets', async () => {
    const first = group.join()
    await group.pollUntil(() => first.read.length === 20, first)
    expect(first.told).toEqual(['assigned 0 1 2 3'])
    const committed = await group.cluster.run(first.consumer.commit())
    expect(committed).toMatchObject({ kind: 'ok', value: { length: 4 } })
    await group.cluster.run(first.consumer.leave())
    expect(await group.cluster.run(first.consumer.poll(0))).toMatchObject({ kind: 'failed', error: 'CLOSED' })

    await group.send(20, 24)
    const second = group.join()
    await group.pollUntil(() => second.read.length === 4, second)
    expect(second.read.sort()).toEqual([20, 21, 22, 23])
  })

  test('gets no records of a paused partition until it resumes it, and reads again from where it seeks', async () => {
    const member = group.join()
    const { consumer } = member
    const first = { topic: 'events', partition: 0 }
    expect(consumer.seek({ ...first, from: 0 })).toBe(false)
    await group.pollUntil(() => member.read.length === 20, member)
    consumer.pause([first])
    expect(consumer.seek({ ...first, from: 3 })).toBe(true)
    await group.send(20, 24)
    await group.pollUntil(() => member.read.length >= 23, member)
    await group.cluster.run(member.poll())
    expect(member.read.slice(20).sort()).toEqual([21, 22, 23])
    consumer.resume([first])
    await group.pollUntil(() => member.read.length >= 26, member)
    expect(member.read.slice(23)).toEqual([12, 16, 20])
  })

  test('revokes all partitions when others join, and shares them', async () => {
    const first = group.join()
    const second = group.join()
    await group.pollUntil(() => isShared(first), first)
    await group.pollUntil(() => isShared(first, second), first, second)
    expect(first.told.slice(0, 2)).toEqual(['assigned 0 1 2 3', 'revoking 0 1 2 3'])
    expect([...first.partitions, ...second.partitions].sort()).toEqual([0, 1, 2, 3])
    await group.cluster.run(second.consumer.leave())
    await group.pollUntil(() => isShared(first), first)
  })

  test('reads the topics that its pattern matches, including those created later', async () => {
    const member = group.join({ topics: [], pattern: 'ev.*|more' })
    await group.pollUntil(() => member.read.length === 20, member)
    await group.cluster.run(
      group.cluster.client.createTopics([
        { name: 'more', numPartitions: 2, replicationFactor: 1 },
        { name: 'else', numPartitions: 2, replicationFactor: 1 },
      ]),
    )
    // Until the client asks for metadata again.
    for (let minutes = 0; minutes < 6; minutes += 3) {
      await group.cluster.pass(180_000)
      await group.cluster.run(member.poll())
    }
    await group.pollUntil(() => member.partitions.length === 6, member)
    const topics = new Set(member.consumer.assignment.map(({ topic }) => topic))
    expect([...topics].sort()).toEqual(['events', 'more'])
  })

  test('that rebalances cooperatively revokes only the partitions that move, and keeps reading the rest', async () => {
    const cooperative = { assignors: ['cooperative-sticky'] } as const
    const first = group.join(cooperative)
    const second = group.join(cooperative)
    await group.pollUntil(() => first.read.length === 20, first)
    await group.pollUntil(() => isShared(first, second), first, second)
    const moved = second.partitions.join(' ')
    expect(first.told).toEqual(['assigned 0 1 2 3', `revoking ${moved}`])
    expect(second.told).toEqual([`assigned ${moved}`])
    // Nothing was committed: what moved is read again, what stayed is not.
    await group.pollUntil(() => second.read.length === 10, first, second)
    expect(first.read.length).toBe(20)
  })

  test('stays in its group if a commit of the previous generation is refused while it joins the next', async () => {
    const cooperative = { assignors: ['cooperative-sticky'] } as const
    const first = group.join(cooperative)
    const second = group.join(cooperative)
    await group.pollUntil(() => first.read.length === 20, first)
    const refused: string[] = []
    const commitOn = async (): Promise<void> => {
      while (!isShared(first, second) && refused.length < 9) {
        const committed = await first.consumer.commit()
        if (committed.kind === 'failed') refused.push(committed.error)
      }
    }
    await group.cluster.run(Promise.all([pollOn(first, second), pollOn(second, first), commitOn()]))
    expect(refused).toContain('ILLEGAL_GENERATION')
    expect(first.told.map((told) => told.split(' ')[0])).toEqual(['assigned', 'revoking'])
  })

  test('that does not poll for too long loses its partitions to another, and is notified', async () => {
    const slow = group.join({ maxPollIntervalMs: 1000 })
    await group.pollUntil(() => isShared(slow), slow)
    const other = group.join()
    await group.pollUntil(() => isShared(other), other)
    const late = await group.cluster.run(slow.consumer.commit([{ topic: 'events', partition: 0, offset: 1 }]))
    expect(late).toMatchObject({ kind: 'failed', certainty: 'definite', error: 'NOT_A_MEMBER' })
    await group.pollUntil(() => isShared(slow, other), slow, other)
    expect(slow.told).toEqual(['assigned 0 1 2 3', 'lost 0 1 2 3', expect.stringMatching(/^assigned/)])
  })

  test('with an instance id gets the same partitions if it returns in time', async () => {
    const first = group.join({ groupInstanceId: 'a' })
    const second = group.join({ groupInstanceId: 'b' })
    await group.pollUntil(() => isShared(first, second), first, second)
    const { partitions } = second
    second.consumer.close()
    const again = group.join({ groupInstanceId: 'b' })
    await group.pollUntil(() => again.partitions.length > 0, first, again)
    expect(again.partitions).toEqual(partitions)
    expect(first.told.filter((told) => told.startsWith('revoking')).length).toBeLessThanOrEqual(1)
  })

  test('whose instance id another member takes is fenced permanently', async () => {
    const first = group.join({ groupInstanceId: 'a' })
    await group.pollUntil(() => isShared(first), first)
    const second = group.join({ groupInstanceId: 'a' })
    await group.pollUntil(() => first.told.length > 3, first, second)
    expect(first.told.slice(0, 3)).toEqual(['assigned 0 1 2 3', 'lost 0 1 2 3', 'FENCED_INSTANCE_ID'])
    expect([second.told, second.partitions]).toEqual([['assigned 0 1 2 3'], [0, 1, 2, 3]])
  })

  test('finds partitions that are added to its topic', async () => {
    const only = group.join()
    await group.pollUntil(() => isShared(only), only)
    await group.cluster.ask(1, apis.createPartitions, {
      topics: [{ name: 'events', count: 6, assignments: null }],
      timeoutMs: 1000,
      validateOnly: false,
    })
    // It asks for metadata every five minutes.
    for (let polls = 0; polls < 20; polls++) await group.cluster.run(only.poll(30_000))
    expect(only.partitions).toEqual([0, 1, 2, 3, 4, 5])
  })

  test.each([['a session timeout that no broker allows', { sessionTimeoutMs: 1000 }, 'INVALID_SESSION_TIMEOUT']])(
    'learns why it cannot join: %s',
    async (_what, options, error) => {
      const member = group.join(options)
      await group.pollUntil(() => member.told.length > 0, member)
      expect(member.told).toEqual([error])
    },
  )

  test('goes on after its coordinator was restarted', async () => {
    const member = group.join()
    await group.pollUntil(() => member.read.length === 20, member)
    await group.cluster.run(member.consumer.commit())
    group.cluster.end(1, 'kill')
    await group.cluster.restart(1)
    await group.send(20, 24)
    await group.pollUntil(() => member.read.length >= 24, member)
    expect(new Set(member.read).size).toBe(24)
    expect(member.read.length).toBe(24)
  })
})

test('a member loses its partitions if its session expires just before it rejoins a group of the consumer protocol', async () => {
  const { cluster } = group
  const member = group.join({ assignors: ['cooperative-sticky'] })
  await group.pollUntil(() => member.read.length === 20, member)
  const joining = { memberEpoch: 0, rebalanceTimeoutMs: 60_000, subscribedTopicNames: ['events'], topicPartitions: [] }
  await cluster.ask(1, apis.consumerGroupHeartbeat, { groupId: 'readers', memberId: 'other', ...joining })
  // A heartbeat announces the rebalance, and the JoinGroup of the next poll is delayed beyond the session.
  await cluster.pass(500)
  const { loop, network, nodes } = cluster.machines
  network.partition(nodes.at(-1)!.id, 1, 'aToB', loop.nowUs + 7_000_000)
  await group.pollUntil(() => member.told.length > 1, member)
  expect(member.told).toEqual(['assigned 0 1 2 3', 'lost 0 1 2 3'])
})

test('a static member that has missed a rebalance loses its partitions, because others may have read them', async () => {
  const timeouts = { heartbeatIntervalMs: 3000, maxPollIntervalMs: 4000, sessionTimeoutMs: 10_000 }
  const options = { assignors: ['cooperative-sticky'], ...timeouts } as const
  const slow = group.join({ ...options, groupInstanceId: 'slow' })
  await group.pollUntil(() => slow.partitions.length === 4, slow)
  const other = group.join(options)
  await group.pollUntil(() => other.partitions.length > 0, other)
  await group.pollUntil(() => slow.told.length > 1, slow, other)
  expect(slow.told).toEqual(['assigned 0 1 2 3', 'lost 0 1 2 3'])
})
