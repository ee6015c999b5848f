/** A member that returns with another configuration gets the partitions of what it subscribes to now. */

import { describe, expect, it } from 'vitest'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { consumerProtocolSubscription, encodeConsumerProtocol } from '../../../../src/protocol/consumer-protocol.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { type GroupBroker, joining } from '../../../support/broker/groups/group-broker.ts'
import {
  aloneWithAll,
  beat,
  look,
  rejoin,
  says,
  startMixed,
  sync,
} from '../../../support/broker/groups/mixed-broker.ts'

const INTERVAL_MS = 2000
const paces = [
  { pace: 'at once', settings: {} },
  { pace: 'later', settings: { 'group.consumer.assignment.interval.ms': String(INTERVAL_MS) } },
]
const instanceId = 'i'

/** Topic `a` has two partitions, and `b` has one. */
async function start(settings = {}): Promise<GroupBroker> {
  const broker = await startMixed(settings)
  broker.topic.commit(topicRecord('b', topicIdOf(3)), partitionRecord(topicIdOf(3), 0, [1]))
  return broker
}

function returnAsClassic(broker: GroupBroker, topics: readonly string[], rackId: string | null = null) {
  const metadata = encodeConsumerProtocol(consumerProtocolSubscription, 3, { topics, rackId })
  return broker.join({ groupInstanceId: instanceId, protocols: [{ name: 'range', metadata }] })
}

async function described(broker: GroupBroker) {
  const { groups } = await broker.ask(apis.consumerGroupDescribe, {
    groupIds: ['g'],
    includeAuthorizedOperations: false,
  })
  return groups[0]!
}

/** Lets a deferred target become due, and returns the topics in it. */
async function targetAfterPause(broker: GroupBroker, memberId: string): Promise<readonly string[]> {
  await broker.topic.pass(INTERVAL_MS + 1)
  await beat(broker, memberId, (await described(broker)).members[0]!.memberEpoch)
  return (await described(broker)).members[0]!.targetAssignment.topicPartitions.map(({ topicName }) => topicName).sort()
}

describe.each(paces)('if targets are computed $pace', ({ settings }) => {
  async function afterLeave(about: Parameters<typeof beat>[3] = {}): Promise<GroupBroker> {
    const broker = await start(settings)
    await beat(broker, 'old', 0, { instanceId, ...about })
    if (about.subscribedTopicRegex) expect(await targetAfterPause(broker, 'old')).toEqual(['a', 'b'])
    await beat(broker, 'old', -2, { instanceId })
    return broker
  }

  it.each([[['a', 'b']], [['b']], [[]]])(
    'a group that is downgraded by a member with the topics %j rebalances',
    async (topics) => {
      const broker = await afterLeave()
      await returnAsClassic(broker, topics)
      expect(await look(broker)).toBe('classic PreparingRebalance')
      await broker.topic.restart()
      expect(await look(broker)).toBe('classic PreparingRebalance')
    },
  )

  it('a group that is downgraded by a member without its pattern rebalances', async () => {
    const broker = await afterLeave({ subscribedTopicRegex: 'b' })
    await returnAsClassic(broker, ['a'])
    expect(await look(broker)).toBe('classic PreparingRebalance')
  })

  it('a group that is downgraded after its topic has grown rebalances', async () => {
    const broker = await afterLeave()
    broker.topic.commit(partitionRecord(topicIdOf(2), 2, [1]))
    await returnAsClassic(broker, ['a'])
    expect(await look(broker)).toBe('classic PreparingRebalance')
  })

  it('a group that is downgraded by a member with the same topics and another rack stays stable', async () => {
    const broker = await afterLeave({ rackId: 'east', serverAssignor: 'range' })
    const { memberId, generationId } = await returnAsClassic(broker, ['a'], 'west')
    expect(await look(broker)).toBe('classic Stable')
    expect(await sync(broker, memberId, generationId)).toBe('[0,1]')
  })

  it('a member that upgrades its group with other topics gets them', async () => {
    const broker = await start(settings)
    await aloneWithAll(broker, { groupInstanceId: instanceId })
    await beat(broker, 'new', 0, { instanceId, subscribedTopicNames: null, subscribedTopicRegex: 'b' })
    expect(await targetAfterPause(broker, 'new')).toEqual(['b'])
  })

  it('a static member does not inherit the pattern, the assignor or the rack of its predecessor', async () => {
    const broker = await afterLeave({ subscribedTopicRegex: 'b', serverAssignor: 'range', rackId: 'east' })
    await beat(broker, 'new', 0, { instanceId })
    expect(await targetAfterPause(broker, 'new')).toEqual(['a'])
    expect(await described(broker)).toMatchObject({ assignorName: 'uniform', members: [{ rackId: null }] })
  })

  it('a dynamic member that joins again with a pattern alone loses its topics', async () => {
    const broker = await start(settings)
    await beat(broker, 'same', 0)
    await beat(broker, 'same', 0, { subscribedTopicNames: null, subscribedTopicRegex: 'b' })
    expect(await targetAfterPause(broker, 'same')).toEqual(['b'])
  })
})

describe('a downgrade', () => {
  it('rebalances if the target was deferred before the member left, and is due when it returns', async () => {
    const broker = await start(paces[1]!.settings)
    const epoch = Number.parseInt(await beat(broker, 'old', 0, { instanceId }), 10)
    await beat(broker, 'old', epoch, { instanceId, subscribedTopicNames: ['a', 'b'] })
    await beat(broker, 'old', -2, { instanceId })
    await broker.topic.pass(INTERVAL_MS + 1)
    await returnAsClassic(broker, ['a', 'b'])
    expect(await look(broker)).toBe('classic PreparingRebalance')
  })

  it('tells the member the assignor of the group, even if it prefers another one', async () => {
    const broker = await start()
    const classic = await aloneWithAll(broker)
    await beat(broker, 'old', 0, { instanceId })
    await rejoin(broker, classic)
    await beat(broker, 'old', 2, { instanceId })
    const protocols = [...says([], 'sticky'), ...says()]
    const answer = await broker.ask(apis.joinGroup, joining({ groupInstanceId: instanceId, protocols }))
    expect([errorName(answer.errorCode), answer.protocolName]).toEqual(['NONE', 'range'])
    expect(await sync(broker, answer.memberId, answer.generationId)).toBe('[1]')
  })
})

describe('a static member of a stable classic group', () => {
  it.each([
    [['a', 'b'], 'CompletingRebalance'],
    [['b'], 'CompletingRebalance'],
    [['a'], 'Stable'],
    [['a', 'a'], 'Stable'],
  ])('that returns in another rack with the topics %j leaves it in the state %s', async (topics, state) => {
    const broker = await start()
    await aloneWithAll(broker, { groupInstanceId: instanceId })
    await returnAsClassic(broker, topics, 'west')
    expect(await look(broker)).toBe(`classic ${state}`)
  })
})
