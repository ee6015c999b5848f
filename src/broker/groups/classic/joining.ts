/**
 * JoinGroup: decides whether a client may join, and whether that starts a rebalance.
 *
 * A new member first gets its id and then joins with it, so that a lost response does not leave a ghost member
 * (KIP-394). A follower that rejoins with unchanged metadata gets the current generation. A leader that rejoins has
 * noticed a change, so it starts a rebalance. See `static-members.ts` for static members. Source: Kafka's
 * `GroupMetadataManager` (`classicGroupJoinToClassicGroup` and what it calls).
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { identityOf, memberLabel, withClientReason } from '../members/group-reporter.ts'
import { type ClassicGroup, emptyGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { GroupEffect, JoinRequest } from './group-events.ts'
import { areSameProtocols } from './group-protocols.ts'
import { metadataToWrite } from './group-record.ts'
import {
  andThen,
  awaitJoin,
  NO_ASSIGNMENT,
  refusedJoin,
  remove,
  reported,
  type Step,
  type Surroundings,
  sessionOf,
  unchanged,
} from './group-step.ts'
import { memberProblem } from './members.ts'
import { completeIfJoined, joinedAnswer, rebalance } from './rebalance.ts'
import { replaceStaticMember } from './static-members.ts'

/** Creates a group for a client that joins without a member id. */
export function joinNewGroup(token: number, request: JoinRequest, around: Surroundings): Step {
  const created = emptyGroup(around.nowMs)
  const metadata = metadataToWrite(created, new Map())
  const write: GroupEffect = { type: 'write', write: { reason: 'empty' }, metadata }
  return andThen(unchanged(created, write), (group) => onJoin(group, token, request, around))
}

/** Handles JoinGroup for an existing group. */
export function onJoin(group: ClassicGroup, token: number, request: JoinRequest, around: Surroundings): Step {
  const { memberId } = request
  if (isFull(group, memberId, around)) {
    const refused = andThen(unchanged(group, refusedJoin(token, errorCode.GROUP_MAX_SIZE_REACHED)), (next) =>
      remove(next, memberId, { cause: 'size', reason: `the group has reached group.max.size (${around.sizeMax})` }),
    )
    return andThen(refused, (next) => completeIfJoined(next, around))
  }
  if (!isCompatible(group, request)) {
    return unchanged(group, refusedJoin(token, errorCode.INCONSISTENT_GROUP_PROTOCOL, memberId))
  }
  return memberId === '' ? joinWithoutId(group, token, request, around) : joinWithId(group, token, request, around)
}

/** Whether the request has the group's protocol type, and a protocol that all members support. */
function isCompatible(group: ClassicGroup, { protocolType, protocols }: JoinRequest): boolean {
  if (group.phase.kind === 'empty') return protocolType !== '' && protocols.length > 0
  return group.protocolType === protocolType && protocols.some(({ name }) => group.members.allSupport(name))
}

/**
 * Whether the group has no room for this member. During a rebalance only members that have rejoined count, so that the
 * last ones are excluded if `group.max.size` was lowered.
 */
function isFull({ phase, members }: ClassicGroup, memberId: string, { sizeMax }: Surroundings): boolean {
  if (phase.kind === 'empty') return false
  const member = members.get(memberId)
  if (phase.kind !== 'preparing') return member === undefined && members.size >= sizeMax
  return member?.joining === undefined && members.joined >= sizeMax
}

function joinWithoutId(group: ClassicGroup, token: number, request: JoinRequest, around: Surroundings): Step {
  const { instanceId, freshId, canJoinAgain, sessionTimeoutMs } = request
  if (instanceId !== null) {
    const previous = around.rules.replacesStaticMembers ? group.members.idOfInstance(instanceId) : undefined
    if (previous !== undefined) return replaceStaticMember(group, previous, token, request, around)
  } else if (canJoinAgain) {
    const isCrowded = group.expected.size >= around.expectedMax
    const room = isCrowded
      ? remove(group, group.expected.values().next().value!, { cause: 'size', reason: 'too many ids are pending' })
      : unchanged(group)
    return andThen(room, (next) =>
      unchanged(
        { ...next, expected: next.expected.add(freshId) },
        sessionOf(freshId, sessionTimeoutMs),
        reported({ type: 'MemberIdIssued', memberId: freshId, clientId: request.clientId }),
        refusedJoin(token, errorCode.MEMBER_ID_REQUIRED, freshId),
      ),
    )
  }
  return addMember(group, freshId, token, request, around)
}

function addMember(group: ClassicGroup, id: string, token: number, request: JoinRequest, around: Surroundings): Step {
  const { instanceId, clientId, clientHost, protocolType } = request
  const { phase } = group
  const member: ClassicMember = {
    id,
    instanceId,
    clientId,
    clientHost,
    ...fieldsFrom(request),
    assignment: NO_ASSIGNMENT,
    joining: token,
    syncing: undefined,
    isNew: true,
    owesSync: false,
  }
  const isFirst = group.members.size === 0
  group.expected.delete(id)
  group.members.set(member)
  const joined = {
    ...group,
    protocolType: isFirst ? protocolType : group.protocolType,
    leaderId: group.leaderId ?? id,
    phase:
      phase.kind === 'preparing' && phase.initial !== undefined
        ? { ...phase, initial: { ...phase.initial, hasNewMember: true } }
        : phase,
  }
  const reason = withClientReason(`${memberLabel(member)} joined`, request.reason)
  const report = reported({ type: 'MemberJoined', ...identityOf(member) })
  return andThen(unchanged(joined, sessionOf(id, around.newMemberTimeoutMs), report), (next) =>
    rebalance(next, reason, around),
  )
}

/** The fields of a member that every JoinGroup updates. */
function fieldsFrom({ protocols, rebalanceTimeoutMs, sessionTimeoutMs }: JoinRequest) {
  return { protocols, rebalanceTimeoutMs, sessionTimeoutMs }
}

function joinWithId(group: ClassicGroup, token: number, request: JoinRequest, around: Surroundings): Step {
  const { memberId, instanceId } = request
  const refuse = (error: ErrorCode) => unchanged(group, refusedJoin(token, error, memberId))
  if (group.expected.has(memberId)) {
    // Only dynamic members get an id before they join.
    if (instanceId !== null) return unchanged(group, refusedJoin(token, errorCode.UNKNOWN_SERVER_ERROR))
    return addMember(group, memberId, token, request, around)
  }
  const problem = memberProblem(group, request, around.rules)
  if (problem !== undefined) return refuse(problem)
  const member = group.members.get(memberId)!
  const hasChanged = !areSameProtocols(member.protocols, request.protocols)
  switch (group.phase.kind) {
    case 'empty':
      return refuse(errorCode.UNKNOWN_MEMBER_ID)
    case 'preparing':
      return joinAgain(group, member, token, request, around)
    case 'completing':
      // The response to its last JoinGroup may have been lost.
      if (!hasChanged) break
      return joinAgain(group, member, token, request, around)
    case 'stable':
      if (!hasChanged && group.leaderId !== memberId) break
      return joinAgain(group, member, token, request, around)
  }
  return unchanged(group, { type: 'answer', token, answer: joinedAnswer(group, member) })
}

function joinAgain(
  group: ClassicGroup,
  member: ClassicMember,
  token: number,
  request: JoinRequest,
  around: Surroundings,
): Step {
  const joined = awaitJoin(group, { ...member, ...fieldsFrom(request) }, token)
  const isSame = areSameProtocols(member.protocols, request.protocols)
  const how = isSame
    ? 'as the leader, which asks for a new assignment'
    : 'with another subscription or other owned partitions'
  const reason = withClientReason(`${memberLabel(member)} rejoined ${how}`, request.reason)
  return andThen(joined, (next) => rebalance(next, reason, around))
}
