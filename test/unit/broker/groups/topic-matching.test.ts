/** Members that read by pattern, on a broker that coordinates them while topics come and go. */

import { describe, expect, it } from 'vitest'
import {
  decoded,
  partitionRecord,
  topicIdOf,
  topicRecord,
} from '../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import type { Encodable } from '../../../../src/protocol/schema.ts'
import { GroupBroker } from '../../../support/broker/groups/group-broker.ts'

/** Between two looks for the topics of a group. */
const INTERVAL_MS = 10_000

const names = new Map<string, string>([[topicIdOf(1), '__consumer_offsets']])

function create(broker: GroupBroker, name: string, number: number): void {
  const id = topicIdOf(number)
  names.set(id, name)
  broker.topic.commit(topicRecord(name, id), partitionRecord(id, 0, [1]))
}

async function start(...topics: readonly string[]): Promise<GroupBroker> {
  const broker = await GroupBroker.start()
  broker.topic.commit(decoded({ type: 'FeatureLevelRecord', version: 0, name: 'group.version', featureLevel: 1 }))
  for (const [index, name] of topics.entries()) create(broker, name, 10 + index)
  return broker
}

/** The epoch, and the topics if they are sent; or the error. */
async function told(broker: GroupBroker, about: Partial<Encodable<typeof apis.consumerGroupHeartbeat.request>>) {
  const request = { groupId: 'g', memberId: 'm', memberEpoch: 1, ...about }
  const answer = await broker.ask(apis.consumerGroupHeartbeat, request)
  if (answer.errorCode !== 0) return errorName(answer.errorCode)
  const topics = answer.assignment?.topicPartitions.map(({ topicId }) => names.get(topicId)).sort()
  return topics === undefined ? `${answer.memberEpoch}` : `${answer.memberEpoch} ${topics}`
}

/** Joins, and comes back once topics were looked for. */
async function join(broker: GroupBroker, subscribedTopicRegex: string): Promise<string> {
  const said = { rebalanceTimeoutMs: 60_000, topicPartitions: [], subscribedTopicRegex }
  const memberEpoch = Number.parseInt(await told(broker, { memberEpoch: 0, ...said }), 10)
  await broker.topic.pass(1)
  return told(broker, { memberEpoch })
}

describe('a member that subscribes by pattern', () => {
  it('gets the matching topics, including internal ones', async () => {
    const broker = await start('orders-a', 'orders-b', 'bills')
    expect(await join(broker, 'orders-.*')).toBe('2 orders-a,orders-b')
    await told(broker, { memberEpoch: -1 })
    expect(await join(broker, '.*')).toMatch(/ __consumer_offsets,bills,orders-a,orders-b$/)
  })

  it('gets a topic that is created later, ten seconds after the pattern was last resolved', async () => {
    const broker = await start('orders-a')
    await join(broker, 'orders-.*')
    create(broker, 'orders-b', 20)
    await told(broker, { memberEpoch: 2 })
    await broker.topic.pass(1)
    expect(await told(broker, { memberEpoch: 2 })).toBe('2')
    await broker.topic.pass(INTERVAL_MS)
    await told(broker, { memberEpoch: 2 })
    await broker.topic.pass(1)
    expect(await told(broker, { memberEpoch: 2 })).toBe('3 orders-a,orders-b')
  })

  it('continues with the next coordinator, which matches the topics that were created meanwhile', async () => {
    const broker = await start('orders-a')
    await join(broker, 'orders-.*')
    create(broker, 'orders-b', 20)
    await broker.topic.restart()
    expect(await told(broker, { memberEpoch: 2 })).toBe('2')
    await broker.topic.pass(1)
    expect(await told(broker, { memberEpoch: 2 })).toBe('3 orders-a,orders-b')
  })

  it('is described with its pattern', async () => {
    const broker = await start('orders-a')
    await join(broker, 'orders-.*')
    const body = { groupIds: ['g'], includeAuthorizedOperations: false }
    const { groups } = await broker.ask(apis.consumerGroupDescribe, body)
    expect(groups[0]!.members).toMatchObject([{ subscribedTopicNames: [], subscribedTopicRegex: 'orders-.*' }])
  })

  it('does not keep others waiting, however many topics and groups there are', async () => {
    const broker = await start(...Array.from({ length: 2000 }, (_, index) => `orders-${index}`))
    const said = { memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [], subscribedTopicRegex: 'orders-.*7' }
    for (const groupId of ['f', 'g', 'h']) await told(broker, { groupId, ...said })
    await broker.topic.pass(1)
    for (const groupId of ['f', 'g', 'h']) expect((await told(broker, { groupId })).split(',')).toHaveLength(200)
  })
})
