/**
 * ConsumerGroupDescribe (key 69), versions 0 and 1: returns consumer groups (KIP-848) with the current and target
 * assignment of each member. A group is denied as a whole if the client may not describe one of its assigned topics.
 */

import { apis } from '../../protocol/apis.ts'
import { NO_AUTHORIZED_OPERATIONS } from '../../protocol/authorized-operations.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { ConsumerGroupDescribeResponseInput } from '../../protocol/messages/69-consumer-group-describe.ts'
import type { Access } from '../authorization/access.ts'
import { type Assignment, joined } from '../groups/consumer/assignment.ts'
import { servedAssignors } from '../groups/consumer/assignors/table.ts'
import type { ConsumerGroup, ConsumerMember } from '../groups/consumer/consumer-group.ts'
import { named, stateOf } from '../groups/consumer/group-description.ts'
import { assignorOf } from '../groups/consumer/target.ts'
import { shortened } from '../groups/members/shortened.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { isConsumerProtocolEnabled } from './consumer-protocol.ts'
import { denialOf } from './needs.ts'
import { limitRepeats } from './repeats.ts'
import { handler, type Services } from './services.ts'

/** Kafka's codes for the protocol of a member. */
const memberType = Object.freeze({ classic: 0, consumer: 1 })

type Described = ConsumerGroupDescribeResponseInput['groups'][number]

const needs = { perResource: ['Group:Describe', 'Topic:Describe'] } as const

export const handleConsumerGroupDescribe = handler(
  apis.consumerGroupDescribe,
  needs,
  (services, { access }, { groupIds, includeAuthorizedOperations }, answer) => {
    const groups = groupIds.filter(limitRepeats()).map((groupId) => {
      const group = describeRequestedGroup(services, access, groupId)
      const isAsked = includeAuthorizedOperations && group.errorCode === errorCode.NONE
      return {
        ...group,
        authorizedOperations: isAsked ? access.operationsOn('Group', groupId) : NO_AUTHORIZED_OPERATIONS,
      }
    })
    answer({ throttleTimeMs: 0, groups })
  },
)

function describeRequestedGroup(
  { groups, image, settings }: Services,
  access: Access<(typeof needs.perResource)[number]>,
  groupId: string,
): Described {
  const unknown = { groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] }
  if (!isConsumerProtocolEnabled({ image, settings })) return { ...unknown, errorCode: errorCode.UNSUPPORTED_VERSION }
  if (!access.allows('Group:Describe', groupId)) return { ...unknown, errorCode: errorCode.GROUP_AUTHORIZATION_FAILED }
  if (groupId === '') return { ...unknown, errorCode: errorCode.INVALID_GROUP_ID }
  const shard = groups.shardOf(groupId)
  if (typeof shard === 'number') return { ...unknown, errorCode: shard }
  const group = shard.consumers.get(groupId)
  if (group !== undefined) {
    const described = describeGroup(group, image, servedAssignors(settings))
    const assigned = described.members.flatMap(({ assignment, targetAssignment }) => [
      ...assignment.topicPartitions,
      ...targetAssignment.topicPartitions,
    ])
    const isVisible = assigned.every(({ topicName }) => access.allows('Topic:Describe', topicName))
    return isVisible ? described : { ...unknown, ...denialOf('Topic:Describe') }
  }
  const errorMessage = `Group ${shortened(groupId)} ${shard.has(groupId) ? 'is not a consumer group.' : 'not found.'}`
  return { ...unknown, errorCode: errorCode.GROUP_ID_NOT_FOUND, errorMessage }
}

function describeGroup(group: ConsumerGroup, image: MetadataImage, assignors: readonly string[]): Described {
  const members = [...group.members.values()]
  return {
    groupId: group.id,
    errorCode: errorCode.NONE,
    groupState: stateOf(group),
    groupEpoch: group.epoch,
    assignmentEpoch: group.targetEpoch,
    assignorName: assignorOf(group, assignors),
    members: members.map((member) => describeMember(member, group.targetOf(member.id), image)),
  }
}

function describeMember(member: ConsumerMember, target: Assignment, image: MetadataImage) {
  const { id: memberId, instanceId, rackId, epoch: memberEpoch, clientId, clientHost } = member
  return {
    memberId,
    instanceId,
    rackId,
    memberEpoch,
    clientId,
    clientHost,
    memberType: member.classic === null ? memberType.consumer : memberType.classic,
    subscribedTopicNames: member.topics,
    subscribedTopicRegex: member.pattern,
    // A member may read a partition until it has confirmed the revocation.
    assignment: { topicPartitions: named(joined(member.assigned, member.revoking), image) },
    targetAssignment: { topicPartitions: named(target, image) },
  }
}
