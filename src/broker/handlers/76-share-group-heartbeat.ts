/**
 * ShareGroupHeartbeat (key 76), version 1: a member of a share group (KIP-932) joins or leaves, reports its subscription, and
 * receives its assignment. It requires the feature share.version 1.
 */

import { apis } from '../../protocol/apis.ts'
import { MEMBER_EPOCH } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Decoded } from '../../protocol/schema.ts'
import { heartbeatNeeds, heartbeatRefusal, heartbeatResponse, isBlank } from './group-heartbeats.ts'
import { handler } from './services.ts'
import { isShareProtocolEnabled } from './share-protocol.ts'

/** The length of a UUID with hyphens. */
const MEMBER_ID_LENGTH_MAX = 36

export const handleShareGroupHeartbeat = handler(
  apis.shareGroupHeartbeat,
  heartbeatNeeds,
  (services, { clientId, remote, access }, request, answer) => {
    const refuse = (code: ErrorCode, message?: string): void => answer(heartbeatRefusal(code, message))
    const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames: topics } = request
    if (!isShareProtocolEnabled(services)) return refuse(errorCode.UNSUPPORTED_VERSION)
    if (memberId === '' || memberId.length > MEMBER_ID_LENGTH_MAX) {
      return refuse(errorCode.INVALID_REQUEST, `MemberId must have 1 to ${MEMBER_ID_LENGTH_MAX} characters.`)
    }
    if (topics?.some((topic) => !access.allows('Topic:Describe', topic)))
      return refuse(errorCode.TOPIC_AUTHORIZATION_FAILED)
    const problem = validationError(request)
    if (problem !== undefined) return refuse(errorCode.INVALID_REQUEST, problem)
    const shard = services.groups.shardOf(groupId)
    if (typeof shard === 'number') return refuse(shard)
    const heartbeat = { memberId, memberEpoch, rackId, topics, clientId: clientId ?? '', clientHost: `/${remote.host}` }
    shard.shares.heartbeat(groupId, heartbeat, (result) => answer(heartbeatResponse(result)))
  },
)

function validationError(request: Decoded<typeof apis.shareGroupHeartbeat.request>): string | undefined {
  const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames } = request
  if (isBlank(memberId)) return "MemberId can't be empty."
  if (isBlank(groupId)) return "GroupId can't be empty."
  if (isBlank(rackId)) return "RackId can't be empty."
  if (memberEpoch === MEMBER_EPOCH.join && !subscribedTopicNames?.length)
    return 'SubscribedTopicNames must be set in first request.'
  return memberEpoch < -1 ? 'MemberEpoch is invalid.' : undefined
}
