/** Members of a group of the new protocol (KIP-848), on whole brokers. */

import { beforeEach, describe, expect, test } from 'vitest'
import { GroupOnCluster, isShared, Member } from '../../../../src/properties/fixtures/group-on-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'

const QUICK = {
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '200',
  'group.consumer.min.session.timeout.ms': '1000',
  'group.consumer.session.timeout.ms': '3000',
}

let group: GroupOnCluster

beforeEach(async () => {
  group = await GroupOnCluster.start(QUICK, { protocol: 'consumer' })
})

describe('a member of a group with the consumer protocol', () => {
  test('reads all partitions while it is alone, and its successor resumes from the committed offsets', async () => {
    const first = group.join()
    await group.pollUntil(() => first.read.length === 20, first)
    expect(first.told).toEqual(['assigned 0 1 2 3'])
    expect(await group.cluster.run(first.consumer.commit())).toMatchObject({ kind: 'ok', value: { length: 4 } })
    await group.cluster.run(first.consumer.leave())
    expect(await group.cluster.run(first.consumer.poll(0))).toMatchObject({ kind: 'failed', error: 'CLOSED' })

    await group.send(20, 24)
    const second = group.join()
    await group.pollUntil(() => second.read.length === 4, second)
    expect(second.read.sort()).toEqual([20, 21, 22, 23])
  })

  test('revokes only the partitions that move, and may commit them first', async () => {
    const first = group.join()
    const second = group.join()
    await group.pollUntil(() => first.read.length === 20, first)
    await group.pollUntil(() => first.told.length === 2, first, second)
    expect(first.told[1]).toMatch(/^revoking \d \d$/)
    expect(second.partitions).toEqual([])
    expect(await group.cluster.run(first.consumer.commit())).toMatchObject({ kind: 'ok' })
    await group.pollUntil(() => isShared(first, second), first, second)
    expect([...first.partitions, ...second.partitions].sort()).toEqual([0, 1, 2, 3])
    await group.send(20, 24)
    await group.pollUntil(() => first.read.length + second.read.length === 24, first, second)
  })

  test('releases at once a partition that it was assigned but never began to read', async () => {
    const first = group.join()
    const second = group.join()
    await group.pollUntil(() => isShared(first, second), first, second)
    await group.cluster.run(second.consumer.leave())
    // It hears that everything is its own, and does not poll.
    await group.cluster.pass(500)
    const third = group.join()
    await group.pollUntil(() => third.consumer.generation > 0, third)
    await group.cluster.pass(500)
    await group.pollUntil(() => isShared(first, third), first, third)
    expect(first.told.filter((told) => told.startsWith('revoking'))).toHaveLength(1)
  })

  test('does not take a partition that was reassigned before the member was notified of it', async () => {
    const first = group.join()
    const second = group.join()
    await group.cluster.run(first.poll(0))
    await group.cluster.pass(100)
    await group.cluster.run(second.poll())
    await group.cluster.pass(1000)
    await group.pollUntil(() => isShared(first, second), first, second)
    expect(first.told).toEqual([expect.stringMatching(/^assigned \d \d$/)])
  })

  test('gets the partitions of a member that has left at once', async () => {
    const first = group.join()
    const second = group.join()
    await group.pollUntil(() => isShared(first, second), first, second)
    await group.cluster.run(second.consumer.leave())
    await group.pollUntil(() => isShared(first), first)
  })

  test('can commit while its group moves to a new epoch', async () => {
    const first = group.join()
    await group.pollUntil(() => first.read.length === 20, first)
    const before = first.consumer.generation
    const second = group.join({ topics: ['others'] })
    await group.cluster.run(second.poll())
    // The group is in a new epoch; the first member takes nothing from that but its number.
    expect(await group.cluster.run(first.consumer.commit())).toMatchObject({ kind: 'ok' })
    await group.pollUntil(() => first.consumer.generation > before, first)
    expect(await group.cluster.run(first.consumer.commit())).toMatchObject({ kind: 'ok' })
    expect(first.told).toEqual(['assigned 0 1 2 3'])
  })

  test('does not repeat a commit for a partition that another member has owned in between', async () => {
    const { cluster } = group
    const client = cluster.clientNamed('slow', { retryBackoffMs: 10_000, retryBackoffMaxMs: 10_000 })
    const first = new Member(client.groupConsumer({ groupId: 'readers', topics: ['events'], protocol: 'consumer' }))
    await group.pollUntil(() => isShared(first), first)
    // The commit fails on its first attempt, and its backoff outlasts two rebalances.
    cluster.end(1, 'kill')
    const late = first.consumer.commit([0, 1, 2, 3].map((partition) => ({ topic: 'events', partition, offset: 1 })))
    await cluster.restart(1)

    const second = group.join()
    await group.pollUntil(() => isShared(first, second) && second.read.length === 10, first, second)
    expect(await cluster.run(second.consumer.commit())).toMatchObject({ kind: 'ok' })
    await cluster.run(second.consumer.leave())
    await group.pollUntil(() => isShared(first), first)

    expect(await cluster.run(late)).toMatchObject({ kind: 'failed', error: 'STALE_MEMBER_EPOCH' })
    const committed = await cluster.run(cluster.client.committedOffsets('readers'))
    expect(committed).toMatchObject({ value: [{ offset: 5 }, { offset: 5 }] })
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

  test('that was removed from its group is notified, and joins again', async () => {
    const first = group.join()
    await group.pollUntil(() => isShared(first), first)
    const { memberId } = (await describeGroup()).members[0]!
    const members = [{ memberId, groupInstanceId: null, reason: null }]
    await group.cluster.ask(1, apis.leaveGroup, { groupId: 'readers', members })
    await group.pollUntil(() => first.told.length === 3, first)
    expect(first.told).toEqual(['assigned 0 1 2 3', 'lost 0 1 2 3', 'assigned 0 1 2 3'])
  })

  test('with an instance id gets the same partitions if it returns in time', async () => {
    const first = group.join({ groupInstanceId: 'a' })
    const second = group.join({ groupInstanceId: 'b' })
    await group.pollUntil(() => isShared(first, second), first, second)
    const { partitions } = second
    await group.cluster.run(second.consumer.leave())
    const again = group.join({ groupInstanceId: 'b' })
    await group.pollUntil(() => again.partitions.length > 0, first, again)
    expect(again.partitions).toEqual(partitions)
    expect(first.told.filter((told) => told.startsWith('revoking')).length).toBeLessThanOrEqual(1)
  })

  test('cannot use the instance id of a live member, but can once that member has expired', async () => {
    const first = group.join({ groupInstanceId: 'a' })
    await group.pollUntil(() => isShared(first), first)
    const second = group.join({ groupInstanceId: 'a' })
    await group.cluster.run(second.poll())
    expect(second.told).toEqual(['UNRELEASED_INSTANCE_ID'])
    first.consumer.close()
    await group.cluster.pass(4000)
    await group.pollUntil(() => isShared(second), second)
  })

  test('finds partitions that are added to its topic', async () => {
    const only = group.join()
    await group.pollUntil(() => isShared(only), only)
    await group.cluster.ask(1, apis.createPartitions, {
      topics: [{ name: 'events', count: 6, assignments: null }],
      timeoutMs: 1000,
      validateOnly: false,
    })
    await group.pollUntil(() => only.partitions.length === 6, only)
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
    await group.pollUntil(() => member.partitions.length === 6, member)
    const topics = new Set(member.consumer.assignment.map(({ topic }) => topic))
    expect([...topics].sort()).toEqual(['events', 'more'])
  })

  test('gets the remote assignor that it asks for, or an error if that is unsupported', async () => {
    const member = group.join({ remoteAssignor: 'range' })
    await group.pollUntil(() => isShared(member), member)
    expect((await describeGroup()).assignorName).toBe('range')
    const odd = group.join({ groupId: 'odd', remoteAssignor: 'by-size' })
    await group.cluster.run(odd.poll())
    expect(odd.told).toEqual(['UNSUPPORTED_ASSIGNOR'])
  })

  test('refuses options that belong to the other protocol', () => {
    expect(() => group.join({ sessionTimeoutMs: 6000 })).toThrow(
      'sessionTimeoutMs cannot be used with the consumer protocol',
    )
    expect(() => group.join({ protocol: 'classic', remoteAssignor: 'range' })).toThrow(
      'remoteAssignor cannot be used with',
    )
  })

  test('goes on after its coordinator was restarted', async () => {
    const member = group.join()
    await group.pollUntil(() => member.read.length === 20, member)
    await group.cluster.run(member.consumer.commit())
    group.cluster.end(1, 'kill')
    await group.cluster.restart(1)
    await group.send(20, 24)
    await group.pollUntil(() => member.read.length >= 24, member)
    expect(member.read.length).toBe(24)
  })
})

async function describeGroup() {
  const request = { groupIds: ['readers'], includeAuthorizedOperations: false }
  return (await group.cluster.ask(1, apis.consumerGroupDescribe, request)).groups[0]!
}
