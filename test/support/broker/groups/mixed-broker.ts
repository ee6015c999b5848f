/** A broker with a group whose members speak either protocol, asked through their APIs. Topic `a` has two partitions. */

import {
  decoded,
  partitionRecord,
  topicIdOf,
  topicRecord,
} from '../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  decodeConsumerProtocol,
  encodeConsumerProtocol,
} from '../../../../src/protocol/consumer-protocol.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import type { Encodable } from '../../../../src/protocol/schema.ts'
import { GroupBroker, joining } from './group-broker.ts'

const topicId = topicIdOf(2)

export async function startMixed(
  settings: Readonly<Record<string, string>> = {},
  checksState = true,
): Promise<GroupBroker> {
  const broker = await GroupBroker.start([1], checksState)
  broker.topic.settings.changeDynamic(new Map(Object.entries(settings)), new Map())
  broker.topic.commit(
    topicRecord('a', topicId),
    ...[0, 1].map((index) => partitionRecord(topicId, index, [1])),
    decoded({ type: 'FeatureLevelRecord', version: 0, name: 'group.version', featureLevel: 1 }),
  )
  return broker
}

/** What a classic consumer that reads `a` says when it joins; `owned`: its partitions. */
export function says(owned: readonly number[] = [], name = 'range') {
  const ownedPartitions = owned.length === 0 ? [] : [{ topic: 'a', partitions: owned }]
  const metadata = encodeConsumerProtocol(consumerProtocolSubscription, 1, { topics: ['a'], ownedPartitions })
  return [{ name, metadata }]
}

/** A member of the classic protocol, alone in its group, with both partitions. */
export async function aloneWithAll(broker: GroupBroker, about: Parameters<typeof joining>[0] = {}): Promise<string> {
  const { memberId, generationId } = await broker.join({ protocols: says(), ...about })
  const all = { assignedPartitions: [{ topic: 'a', partitions: [0, 1] }] }
  await broker.ask(apis.syncGroup, {
    groupId: 'g',
    memberId,
    generationId,
    protocolType: 'consumer',
    protocolName: 'range',
    groupInstanceId: about.groupInstanceId ?? null,
    assignments: [{ memberId, assignment: encodeConsumerProtocol(consumerProtocolAssignment, 1, all) }],
  })
  return memberId
}

/** Joins as a member that has an id, and tells the generation; or the error. */
export async function rejoin(broker: GroupBroker, memberId: string, owned: readonly number[] = []): Promise<string> {
  const answer = await broker.ask(apis.joinGroup, joining({ memberId, protocols: says(owned) }))
  return answer.errorCode === 0 ? String(answer.generationId) : errorName(answer.errorCode)
}

/** The partitions that SyncGroup brings, as `[0,1]`; or the error. */
export async function sync(broker: GroupBroker, memberId: string, generationId: number): Promise<string> {
  const protocol = { protocolType: 'consumer', protocolName: 'range', assignments: [] }
  const answer = await broker.ask(apis.syncGroup, { groupId: 'g', memberId, generationId, ...protocol })
  if (answer.errorCode !== 0) return errorName(answer.errorCode)
  const { assignedPartitions } = decodeConsumerProtocol(consumerProtocolAssignment, answer.assignment)
  return `[${assignedPartitions.flatMap(({ partitions }) => partitions)}]`
}

/** A heartbeat of the new protocol: the epoch, with the partitions if they are sent; or the error. */
export async function beat(
  broker: GroupBroker,
  memberId: string,
  memberEpoch: number,
  about: Partial<Encodable<typeof apis.consumerGroupHeartbeat.request>> = {},
): Promise<string> {
  const joins = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: ['a'], topicPartitions: [] }
  const request = { groupId: 'g', memberId, memberEpoch, ...(memberEpoch === 0 ? joins : {}), ...about }
  const answer = await broker.ask(apis.consumerGroupHeartbeat, request)
  if (answer.errorCode !== 0) return errorName(answer.errorCode)
  const partitions = answer.assignment?.topicPartitions.flatMap((topic) => topic.partitions)
  return `${answer.memberEpoch}${partitions === undefined ? '' : ` [${partitions}]`}`
}

/** The type of the group and its state. */
export async function look(broker: GroupBroker): Promise<string> {
  const { groups } = await broker.ask(apis.listGroups, {})
  return groups.map(({ groupType, groupState }) => `${groupType} ${groupState}`).join()
}
