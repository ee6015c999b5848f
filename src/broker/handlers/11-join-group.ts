/**
 * JoinGroup (key 11), versions 0 to 9: adds a member to the next generation of a classic group. The response waits
 * until the other members have joined. In a consumer group (KIP-848) it does not wait for them.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { JoinGroupRequest } from '../../protocol/messages/11-join-group.ts'
import type { JoinRequest } from '../groups/classic/group-events.ts'
import { newMemberId } from '../groups/members/member-id.ts'
import { takeJoin } from '../groups/protocol-change.ts'
import type { Denial } from './needs.ts'
import type { RequestContext } from './request-context.ts'
import { handler, type Services } from './services.ts'

/** The first versions with a separate rebalance timeout, MEMBER_ID_REQUIRED, a nullable protocol and `skipAssignment`. */
const REBALANCE_TIMEOUT_SINCE = 1
const JOINS_AGAIN_SINCE = 4
const NULL_PROTOCOL_SINCE = 7
const SKIPS_ASSIGNMENT_SINCE = 9

const needs = {
  required: ['Group:Read'],
  denied: ({ errorCode: code }: Denial, _request: unknown, apiVersion: number) => failure(code, '', apiVersion),
} as const

export const handleJoinGroup = handler(apis.joinGroup, needs, (services, context, request, answer) => {
  const { groupId, memberId } = request
  const refuse = (code: ErrorCode, id: string): void => answer(failure(code, id, context.apiVersion))
  if (groupId === '') return refuse(errorCode.INVALID_GROUP_ID, memberId)
  if (!isSessionAllowed(services, request.sessionTimeoutMs)) return refuse(errorCode.INVALID_SESSION_TIMEOUT, memberId)
  const shard = services.groups.shardOf(groupId)
  if (typeof shard === 'number') return refuse(shard, '')
  takeJoin(shard, groupId, joining(services, context, request), (joined) => {
    answer({
      errorCode: joined.error,
      generationId: joined.generation,
      protocolType: joined.protocolType,
      protocolName: joined.protocol ?? noProtocol(context.apiVersion),
      leader: joined.leaderId,
      skipAssignment: joined.skipAssignment,
      memberId: joined.memberId,
      members: joined.members.map(({ memberId: id, instanceId, metadata }) => ({
        memberId: id,
        groupInstanceId: instanceId,
        metadata,
      })),
    })
  })
})

function failure(code: ErrorCode, memberId: string, apiVersion: number) {
  return { errorCode: code, memberId, protocolName: noProtocol(apiVersion), leader: '', members: [] }
}

function noProtocol(apiVersion: number): '' | null {
  return apiVersion < NULL_PROTOCOL_SINCE ? '' : null
}

function isSessionAllowed({ settings }: Services, timeoutMs: number): boolean {
  const min = settings.value('group.min.session.timeout.ms')
  const max = settings.value('group.max.session.timeout.ms')
  return timeoutMs >= min && timeoutMs <= max
}

function joining({ world }: Services, context: RequestContext, request: JoinGroupRequest): JoinRequest {
  const { apiVersion, remote } = context
  const { memberId, groupInstanceId: instanceId, sessionTimeoutMs, protocolType, protocols } = request
  const clientId = context.clientId ?? ''
  return {
    memberId,
    instanceId,
    clientId,
    clientHost: `/${remote.host}`,
    sessionTimeoutMs,
    protocolType,
    protocols,
    reason: request.reason,
    rebalanceTimeoutMs: apiVersion < REBALANCE_TIMEOUT_SINCE ? sessionTimeoutMs : request.rebalanceTimeoutMs,
    freshId: memberId === '' ? newMemberId(world.random, instanceId ?? clientId) : '',
    canJoinAgain: apiVersion >= JOINS_AGAIN_SINCE,
    canSkipAssignment: apiVersion >= SKIPS_ASSIGNMENT_SINCE,
  }
}
