/** Groups with members of both protocols, through their APIs: how they come to be, and how they end. */

import { describe, expect, it } from 'vitest'
import type { GroupShard } from '../../../../src/broker/groups/group-shard.ts'
import { decoded } from '../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { type GroupBroker, joining, SESSION_MS } from '../../../support/broker/groups/group-broker.ts'
import {
  aloneWithAll,
  beat,
  look,
  rejoin,
  says,
  startMixed,
  sync,
} from '../../../support/broker/groups/mixed-broker.ts'

/** A classic member with a partition, and one of the new protocol, `n`, with the other; both in epoch 2. */
async function sharing(): Promise<{ readonly broker: GroupBroker; readonly classic: string }> {
  const broker = await startMixed()
  const classic = await aloneWithAll(broker)
  await beat(broker, 'n', 0)
  await rejoin(broker, classic)
  await sync(broker, classic, 2)
  await beat(broker, 'n', 2)
  return { broker, classic }
}

describe('a classic group that a member of the new protocol joins', () => {
  it('hands partitions over once its members have revoked them', async () => {
    const broker = await startMixed()
    const classic = await aloneWithAll(broker)
    expect(await beat(broker, 'n', 0)).toBe('2 []')
    expect(await look(broker)).toBe('consumer Reconciling')
    expect(await broker.heartbeat(classic, 1)).toBe('REBALANCE_IN_PROGRESS')
    // A cooperative member still has what it had, and hears first what it keeps.
    expect(await rejoin(broker, classic, [0, 1])).toBe('1')
    expect(await sync(broker, classic, 1)).toBe('[0]')
    expect(await beat(broker, 'n', 2)).toBe('2')
    expect(await broker.heartbeat(classic, 1)).toBe('REBALANCE_IN_PROGRESS')
    expect(await rejoin(broker, classic, [0])).toBe('2')
    expect(await sync(broker, classic, 2)).toBe('[0]')
    expect(await beat(broker, 'n', 2)).toBe('2 [1]')
    expect(await broker.heartbeat(classic, 2)).toBe('NONE')
    expect(await look(broker)).toBe('consumer Stable')
  })

  it('makes its waiting members join again', async () => {
    const broker = await startMixed()
    const first = broker.begin(apis.joinGroup, {
      groupId: 'g',
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: 60_000,
      memberId: '',
      protocolType: 'consumer',
      protocols: says(),
      groupInstanceId: 'i',
    })
    expect(await beat(broker, 'n', 0)).toBe('1 [1]')
    expect(errorName((await broker.topic.machine.run(first)).errorCode)).toBe('REBALANCE_IN_PROGRESS')
  })

  it('keeps its assignment when a static member only changes its protocol', async () => {
    const broker = await startMixed()
    await aloneWithAll(broker, { groupInstanceId: 'i' })
    expect(await beat(broker, 'n', 0, { instanceId: 'i' })).toBe('1 [0,1]')
  })

  it('computes a new assignment if that change of protocol interrupts a rebalance', async () => {
    const broker = await startMixed()
    await broker.join({ protocols: says(), groupInstanceId: 'i' })
    expect(await beat(broker, 'n', 0, { instanceId: 'i' })).toBe('2 [0,1]')
  })

  it('goes on with another coordinator', async () => {
    const { broker, classic } = await sharing()
    await broker.topic.restart()
    expect(await look(broker)).toBe('consumer Stable')
    expect(await broker.heartbeat(classic, 2)).toBe('NONE')
    expect(await sync(broker, classic, 2)).toBe('[0]')
    expect(await beat(broker, 'n', 2)).toBe('2')
  })

  it('stays classic if migration is not allowed', async () => {
    const broker = await startMixed({ 'group.consumer.migration.policy': 'downgrade' })
    const classic = await aloneWithAll(broker)
    const answer = await broker.ask(apis.consumerGroupHeartbeat, {
      groupId: 'g',
      memberId: 'n',
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['a'],
      topicPartitions: [],
    })
    const errorMessage = `Cannot upgrade classic group g to consumer group because online upgrade is disabled.`
    expect(answer).toMatchObject({ errorCode: 69, errorMessage })
    expect(await broker.heartbeat(classic, 1)).toBe('NONE')
  })

  it('stays classic if its members are not consumers, or send invalid consumer metadata', async () => {
    const broker = await startMixed()
    await broker.join({ protocolType: 'connect' })
    expect(await beat(broker, 'n', 0)).toBe('GROUP_ID_NOT_FOUND')
    const other = await startMixed()
    await other.join()
    expect(await beat(other, 'n', 0)).toBe('GROUP_ID_NOT_FOUND')
    expect(await look(other)).toBe('classic CompletingRebalance')
  })
})

describe('a classic member among those of the new protocol', () => {
  it('has its epoch as its generation, also for commits', async () => {
    const { broker, classic } = await sharing()
    const commit = async (generation: number, version: number) => {
      const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }]
      const request = { groupId: 'g', memberId: classic, generationIdOrMemberEpoch: generation }
      const { topics } = await broker.ask(
        apis.offsetCommit,
        { ...request, topics: [{ name: 'a', partitions }] },
        version,
      )
      return errorName(topics[0]!.partitions[0]!.errorCode)
    }
    expect([await commit(2, 8), await commit(1, 9), await commit(0, 9)]).toEqual(['NONE', 'NONE', 'ILLEGAL_GENERATION'])
    expect(await broker.heartbeat(classic, 1)).toBe('ILLEGAL_GENERATION')
    expect(await sync(broker, classic, 1)).toBe('ILLEGAL_GENERATION')
    expect(await broker.heartbeat('n', 2)).toBe('UNKNOWN_MEMBER_ID')
  })

  it.each([
    ['disabled', 'INCONSISTENT_GROUP_PROTOCOL'],
    ['upgrade', 'NONE'],
  ])('joins unless migration is disabled: %s', async (policy, error) => {
    const broker = await startMixed({ 'group.consumer.migration.policy': policy })
    await beat(broker, 'n', 0)
    const answer = await broker.ask(apis.joinGroup, joining({ protocols: says(), groupInstanceId: 'i' }))
    expect(errorName(answer.errorCode)).toBe(error)
  })

  it('keeps a partition that it still reports when it takes over its own instance id', async () => {
    const broker = await startMixed()
    const classic = await aloneWithAll(broker, { groupInstanceId: 'i' })
    await beat(broker, 'n', 0)
    await rejoin(broker, classic, [0, 1])
    const { memberId } = await broker.ask(apis.joinGroup, joining({ protocols: says([0, 1]), groupInstanceId: 'i' }))
    expect(await beat(broker, 'n', 2)).toBe('2')
    await rejoin(broker, memberId, [0])
    expect(await beat(broker, 'n', 2)).toBe('2 [1]')
  })

  it('is distinguished from the others in a description', async () => {
    const { broker, classic } = await sharing()
    const request = { groupIds: ['g'], includeAuthorizedOperations: false }
    const { groups } = await broker.ask(apis.consumerGroupDescribe, request)
    const types = groups[0]!.members.map(({ memberId, memberType }) => [memberId, memberType])
    expect(types.sort()).toEqual(
      [
        [classic, 0],
        ['n', 1],
      ].sort(),
    )
    expect(errorName((await broker.ask(apis.describeGroups, { groups: ['g'] })).groups[0]!.errorCode)).toBe(
      'GROUP_ID_NOT_FOUND',
    )
  })

  it('is removed if its own session expires, or if it does not join or sync in time', async () => {
    const silent = await sharing()
    await silent.broker.topic.pass(SESSION_MS + 1)
    expect(await silent.broker.heartbeat(silent.classic, 2)).toBe('UNKNOWN_MEMBER_ID')
    const { broker, classic } = await sharing()
    await beat(broker, 'm', 0)
    for (let passed = 0; passed < 60_000; passed += SESSION_MS / 2) {
      expect(await broker.heartbeat(classic, 2)).toBe('REBALANCE_IN_PROGRESS')
      await beat(broker, 'n', passed === 0 ? 2 : 3)
      await broker.topic.pass(SESSION_MS / 2)
    }
    expect(await broker.heartbeat(classic, 2)).toBe('UNKNOWN_MEMBER_ID')
  })

  it('needs a protocol that the other classic members support', async () => {
    const { broker } = await sharing()
    const refused = async (about: Parameters<GroupBroker['join']>[0]) => errorName((await broker.join(about)).errorCode)
    expect(await refused({ protocols: says([], 'sticky') })).toBe('INCONSISTENT_GROUP_PROTOCOL')
    expect(await refused({ protocolType: 'connect', protocols: says() })).toBe('INCONSISTENT_GROUP_PROTOCOL')
    expect(await refused({ protocols: says() })).toBe('NONE')
  })

  it('does not renew its session with a join whose records cannot be written, as in Kafka', async () => {
    const broker = await startMixed()
    const memberId = await aloneWithAll(broker)
    await beat(broker, 'new', 0)
    await broker.topic.pass(SESSION_MS - 1000)
    const { disk } = broker.topic.machine.node
    disk.injector = ({ kind }) => (kind === 'append' ? { kind: 'full' } : undefined)
    const joined = await broker.ask(apis.joinGroup, joining({ memberId, protocols: says() }))
    expect(errorName(joined.errorCode)).toBe('NOT_COORDINATOR')
    disk.injector = () => undefined
    await broker.topic.pass(2000)
    expect(await broker.heartbeat(memberId, 1)).toBe('UNKNOWN_MEMBER_ID')
  })
})

describe('a group whose last member of the new protocol leaves', () => {
  it('becomes classic again, and its members share the freed partitions', async () => {
    const { broker, classic } = await sharing()
    expect(await beat(broker, 'n', -1)).toBe('-1')
    expect(await look(broker)).toBe('classic PreparingRebalance')
    expect(await broker.heartbeat(classic, 2)).toBe('REBALANCE_IN_PROGRESS')
    expect(await rejoin(broker, classic)).toBe('3')
  })

  it.each([
    ['has not heard of its new target', false],
    ['is revoking', true],
  ])('gives away nothing at the next upgrade that a member which %s still reads', async (_, hasRejoined) => {
    const broker = await startMixed()
    const classic = await aloneWithAll(broker)
    await beat(broker, 'n', 0)
    if (hasRejoined) await rejoin(broker, classic, [0, 1])
    await beat(broker, 'n', -1)
    expect(await beat(broker, 'o', 0)).toBe('3 []')
    await rejoin(broker, classic)
    expect(await beat(broker, 'o', 3)).toBe('3 [1]')
  })

  it('also becomes classic if the session of that member expires, or an administrator removes it', async () => {
    const silent = await sharing()
    for (let passed = 0; passed <= 45_000; passed += SESSION_MS / 2) {
      await silent.broker.heartbeat(silent.classic, 2)
      await silent.broker.topic.pass(SESSION_MS / 2)
    }
    expect(await look(silent.broker)).toMatch('classic')
    const { broker } = await sharing()
    await broker.ask(apis.leaveGroup, { groupId: 'g', members: [{ memberId: 'n' }] })
    expect(await look(broker)).toBe('classic PreparingRebalance')
  })

  it('is not converted if a classic group would be too large for a record', async () => {
    const { broker, classic } = await sharing()
    const setting = { resourceType: 2, resourceName: '__consumer_offsets', name: 'max.message.bytes', value: '400' }
    broker.topic.commit(decoded({ type: 'ConfigRecord', version: 0, ...setting }))
    expect(await beat(broker, 'n', -1)).toBe('UNKNOWN_SERVER_ERROR')
    for (let passed = 0; passed <= 45_000; passed += SESSION_MS / 2) {
      await broker.heartbeat(classic, 2)
      await broker.topic.pass(SESSION_MS / 2)
    }
    expect(await look(broker)).toBe('consumer Assigning')
    expect(await broker.heartbeat(classic, 2)).toBe('REBALANCE_IN_PROGRESS')
    expect(await rejoin(broker, classic)).toBe('3')
  })

  it('makes its members join again, even if another coordinator takes it over first', async () => {
    const { broker, classic } = await sharing()
    await beat(broker, 'n', -1)
    await broker.topic.restart()
    expect(await look(broker)).toBe('classic PreparingRebalance')
    expect((broker.groups.shardOf('g') as GroupShard).classic.get('g')?.leaderId).toBe(classic)
    expect(await broker.heartbeat(classic, 2)).toBe('REBALANCE_IN_PROGRESS')
    expect(await rejoin(broker, classic)).toBe('3')
  })

  it('is not converted if migration is not allowed', async () => {
    const { broker, classic } = await sharing()
    broker.topic.settings.changeDynamic(new Map([['group.consumer.migration.policy', 'upgrade']]), new Map())
    await beat(broker, 'n', -1)
    expect(await look(broker)).toBe('consumer Assigning')
    expect(await rejoin(broker, classic)).toBe('3')
    expect(await sync(broker, classic, 3)).toBe('[0,1]')
  })
})

describe('a static member that changes its protocol', () => {
  const groupInstanceId = 'i'

  it('may keep its member id when it returns to the classic protocol', async () => {
    const broker = await startMixed()
    await beat(broker, 'n', 0, { instanceId: groupInstanceId })
    const again = await broker.ask(apis.joinGroup, {
      groupId: 'g',
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: 60_000,
      memberId: 'n',
      protocolType: 'consumer',
      protocols: says([0, 1]),
      groupInstanceId,
    })
    expect([errorName(again.errorCode), again.memberId, await look(broker)]).toEqual(['NONE', 'n', 'classic Stable'])
  })

  it('keeps its assignment, in either direction', async () => {
    const broker = await startMixed()
    await aloneWithAll(broker, { groupInstanceId })
    expect(await beat(broker, 'n', 0, { instanceId: groupInstanceId })).toBe('1 [0,1]')
    expect(await look(broker)).toBe('consumer Stable')
    const again = await broker.join({ groupInstanceId, protocols: says() })
    expect([errorName(again.errorCode), again.generationId]).toEqual(['NONE', 1])
    expect(await look(broker)).toBe('classic Stable')
    expect(await beat(broker, 'n', 1, { instanceId: groupInstanceId })).toBe('GROUP_ID_NOT_FOUND')
  })
})
