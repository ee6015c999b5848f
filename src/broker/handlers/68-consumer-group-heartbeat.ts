/**
 * ConsumerGroupHeartbeat (key 68), versions 0 and 1: a member of a consumer group (KIP-848) joins or leaves, reports
 * its subscription and partitions, and receives its assignment. It requires the feature group.version 1.
 *
 * The error messages are Kafka's.
 */

import { apis } from '../../protocol/apis.ts'
import { MEMBER_EPOCH } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../protocol/messages/68-consumer-group-heartbeat.ts'
import { uuidFromBytes } from '../../protocol/uuid.ts'
import { drawBytes } from '../../world/random.ts'
import { servedAssignors } from '../groups/consumer/assignors/table.ts'
import { shortened } from '../groups/members/shortened.ts'
import { takeHeartbeat } from '../groups/protocol-change.ts'
import { isConsumerProtocolEnabled } from './consumer-protocol.ts'
import { heartbeatNeeds, heartbeatRefusal, heartbeatResponse, isBlank } from './group-heartbeats.ts'
import { handler } from './services.ts'

/** The first version in which members generate their own ids. KIP-1082. */
const OWN_IDS_SINCE = 1

export const handleConsumerGroupHeartbeat = handler(
  apis.consumerGroupHeartbeat,
  heartbeatNeeds,
  ({ image, groups, settings, world }, { apiVersion, clientId, remote, access }, request, answer) => {
    const refuse = (code: ErrorCode, message?: string): void => answer(heartbeatRefusal(code, message))
    if (!isConsumerProtocolEnabled({ image, settings })) return refuse(errorCode.UNSUPPORTED_VERSION)
    if (request.subscribedTopicNames?.some((topic) => !access.allows('Topic:Describe', topic)))
      return refuse(errorCode.TOPIC_AUTHORIZATION_FAILED)
    const problem = problemOf(request, apiVersion, servedAssignors(settings))
    if (problem !== undefined) return refuse(...problem)
    const { groupId, memberEpoch, instanceId, rackId, rebalanceTimeoutMs } = request
    const shard = groups.shardOf(groupId)
    if (typeof shard === 'number') return refuse(shard)
    const memberId = request.memberId === '' ? uuidFromBytes(drawBytes(world.random, 16)) : request.memberId
    const heartbeat = {
      memberId,
      memberEpoch,
      instanceId,
      rackId,
      rebalanceTimeoutMs,
      clientId: clientId ?? '',
      clientHost: `/${remote.host}`,
      topics: request.subscribedTopicNames,
      pattern: request.subscribedTopicRegex,
      assignor: request.serverAssignor,
      owned: request.topicPartitions,
      mayDescribe: (topic: string) => access.allowsQuietly('Topic:Describe', topic),
    }
    takeHeartbeat(shard, groupId, heartbeat, (result) => answer(heartbeatResponse(result)))
  },
)

function problemOf(
  request: ConsumerGroupHeartbeatRequest,
  apiVersion: number,
  assignors: readonly string[],
): readonly [ErrorCode, string] | undefined {
  const wrong = validationError(request, apiVersion)
  if (wrong !== undefined) return [errorCode.INVALID_REQUEST, wrong]
  const { serverAssignor } = request
  if (serverAssignor === null || assignors.includes(serverAssignor)) return undefined
  const message = `ServerAssignor ${shortened(serverAssignor)} is not supported. Supported assignors: ${assignors.join(', ')}.`
  return [errorCode.UNSUPPORTED_ASSIGNOR, message]
}

/** Validates the request without looking at its group. */
function validationError(request: ConsumerGroupHeartbeatRequest, apiVersion: number): string | undefined {
  const { groupId, memberId, memberEpoch, instanceId, rackId, topicPartitions } = request
  const needsMemberId = apiVersion >= OWN_IDS_SINCE || memberEpoch > 0 || memberEpoch === MEMBER_EPOCH.leave
  if (needsMemberId && isBlank(memberId)) return "MemberId can't be empty."
  if (isBlank(groupId)) return "GroupId can't be empty."
  if (isBlank(instanceId)) return "InstanceId can't be empty."
  if (isBlank(rackId)) return "RackId can't be empty."
  if (memberEpoch < -2) return 'MemberEpoch is invalid.'
  if (memberEpoch === MEMBER_EPOCH.away && instanceId === null) return "InstanceId can't be null."
  if (memberEpoch !== MEMBER_EPOCH.join) return undefined
  if (request.rebalanceTimeoutMs === -1) return 'RebalanceTimeoutMs must be provided in first request.'
  if (topicPartitions?.length !== 0) return 'TopicPartitions must be empty when (re-)joining.'
  if (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) return undefined
  return 'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.'
}
