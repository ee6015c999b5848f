/** Plausible requests of group members, in both protocols, and of those who administer groups. */

import { type Api, apis } from '../../../src/protocol/apis.ts'
import { consumerProtocolAssignment, consumerProtocolSubscription } from '../../../src/protocol/consumer-protocol.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import type { Message } from '../../../src/protocol/schema.ts'
import { type Body, encode } from './encode.ts'
import type { ExtremeValues } from './extreme-values.ts'
import { type Member, maker, type RequestMaker, type Scenario } from './scenario.ts'

/** The fields that identify a member, under each name that an API gives them. */
export function from(scenario: Scenario, { groupId, memberId, instanceId, epoch }: Member, body: Body = {}) {
  const epochs = { generationId: epoch, generationIdOrMemberEpoch: epoch, memberEpoch: epoch }
  const identity = { groupId, memberId, instanceId, groupInstanceId: instanceId, ...epochs }
  return { to: scenario.coordinatorOf(groupId), body: { ...identity, ...body } }
}

/** A subscription or an assignment of the classic consumer protocol. */
export function embedded(values: ExtremeValues, kind: 'subscription' | 'assignment', topic: string): Uint8Array {
  const schema: Message = kind === 'subscription' ? consumerProtocolSubscription : consumerProtocolAssignment
  const partitions = [{ topic, partitions: [0] }]
  const body = { topics: [topic], ownedPartitions: partitions, assignedPartitions: partitions }
  const version = values.dice.below(4)
  return encode({ schema, version, body }, values, (writer) => writer.int16(Number(values.integer(16, version))))
}

export function offsetTopics(scenario: Scenario): Body[] {
  const { name, topicId, index, offset, epoch } = scenario.partition()
  const partition = { partitionIndex: index, committedOffset: offset, committedLeaderEpoch: epoch }
  return [{ name, topicId, partitions: [{ ...partition, committedMetadata: 'note' }], partitionIndexes: [index] }]
}

export const groupRequests: readonly RequestMaker[] = [
  maker(apis.findCoordinator, 1, (scenario) => {
    const { groupId } = scenario.member()
    return { body: { key: groupId, keyType: 0, coordinatorKeys: [groupId] } }
  }),
  maker(apis.joinGroup, 5, (scenario, { values }) => {
    const member = scenario.member('classic')
    const protocols = [{ name: 'range', metadata: embedded(values, 'subscription', scenario.topicName()) }]
    const timeouts = { sessionTimeoutMs: 6000, rebalanceTimeoutMs: scenario.dice.oneOf([1, 20, 300]) }
    return {
      ...from(scenario, member, { ...timeouts, protocolType: 'consumer', protocols, reason: 'test' }),
      learn({ errorCode: code, memberId, generationId }) {
        if (code === errorCode.NONE) member.epoch = generationId
        member.memberId = code === errorCode.NONE || code === errorCode.MEMBER_ID_REQUIRED ? memberId : ''
        if (member.memberId !== '')
          scenario.followUp = { api: code === errorCode.NONE ? apis.syncGroup : apis.joinGroup, member }
      },
    }
  }),
  maker(apis.syncGroup, 1, (scenario, { values }) => {
    const member = scenario.member('classic')
    const assignments = scenario.members
      .filter(({ groupId }) => groupId === member.groupId)
      .map(({ memberId }) => ({ memberId, assignment: embedded(values, 'assignment', scenario.topicName()) }))
    return {
      ...from(scenario, member, { protocolType: 'consumer', protocolName: 'range', assignments }),
      learn({ errorCode: code }) {
        const api = scenario.dice.oneOf<Api>([apis.heartbeat, apis.heartbeat, apis.offsetCommit, apis.leaveGroup])
        if (code === errorCode.NONE) scenario.followUp = { api, member }
      },
    }
  }),
  maker(apis.heartbeat, 1, (scenario) => from(scenario, scenario.member('classic'))),
  maker(apis.leaveGroup, 1, (scenario) => {
    const member = scenario.member('classic')
    return from(scenario, member, { members: [from(scenario, member).body] })
  }),
  maker(apis.consumerGroupHeartbeat, 7, (scenario) => {
    const { dice } = scenario
    const member = scenario.member('consumer')
    const isJoining = member.epoch <= 0
    if (member.memberId === '') member.memberId = scenario.uuid()
    const subscription = {
      subscribedTopicNames: [scenario.topicName(), scenario.topicName()],
      subscribedTopicRegex: dice.oneOf([null, null, '', 'or.*', '.*']),
      serverAssignor: dice.oneOf([null, 'range', 'uniform']),
      rebalanceTimeoutMs: dice.oneOf([50, 5000]),
    }
    const body = {
      ...(isJoining || dice.onceIn(4) ? subscription : {}),
      memberEpoch: isJoining ? 0 : dice.onceIn(15) ? -1 - dice.below(2) : member.epoch,
      topicPartitions: isJoining ? [] : dice.onceIn(3) ? null : member.assigned,
    }
    return {
      ...from(scenario, member, body),
      learn({ errorCode: code, memberEpoch, assignment }) {
        if (code !== errorCode.INVALID_REQUEST) member.epoch = memberEpoch
        member.assigned = assignment?.topicPartitions ?? member.assigned
        const api = dice.oneOf<Api>([apis.consumerGroupHeartbeat, apis.consumerGroupHeartbeat, apis.offsetCommit])
        if (code === errorCode.NONE) scenario.followUp = { api, member }
        // An earlier request has turned the protocol off.
        if (code === errorCode.UNSUPPORTED_VERSION) scenario.followUp = { api: apis.updateFeatures, member }
      },
    }
  }),
  maker(apis.offsetCommit, 3, (scenario) => {
    const member = scenario.member()
    const outsider = { ...member, groupId: 'standalone', memberId: '', instanceId: null, epoch: -1 }
    return from(scenario, scenario.dice.onceIn(3) ? outsider : member, { topics: offsetTopics(scenario) })
  }),
  maker(apis.offsetFetch, 2, (scenario) => {
    const member = { ...scenario.member(), ...(scenario.dice.onceIn(3) ? { groupId: 'standalone' } : {}) }
    const topics = scenario.dice.onceIn(2) ? null : offsetTopics(scenario)
    return from(scenario, member, { topics, groups: [from(scenario, member, { topics }).body] })
  }),
  maker(apis.offsetDelete, 1, (scenario) => from(scenario, scenario.member(), { topics: offsetTopics(scenario) })),
  ...[apis.describeGroups, apis.consumerGroupDescribe, apis.deleteGroups].map((api) =>
    maker<Message, Message>(api, 1, (scenario) => {
      const member = scenario.member()
      const ids = [member.groupId]
      return from(scenario, member, { groups: ids, groupIds: ids, groupsNames: ids })
    }),
  ),
  maker(apis.listGroups, 1, ({ dice }) => ({
    body: dice.onceIn(2) ? {} : { statesFilter: ['Stable'], typesFilter: ['consumer'] },
  })),
]
