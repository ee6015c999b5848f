/**
 * JoinGroup: who may come in, and whether that begins a rebalance.
 *
 * A new member is given its id, and joins again with it, so that one whose answer was lost does not stay as a ghost
 * (KIP-394). A member that joins again with nothing new to say is told of the present generation; a leader that does has
 * seen a change, and begins a rebalance. Static members: `static-members.ts`. Source: Kafka's `GroupMetadataManager`
 * (`classicGroupJoinToClassicGroup` and what it calls).
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { memberLabel, withClientReason } from '../group-lines.ts'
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
  type Step,
  type Surroundings,
  sessionOf,
  unchanged,
} from './group-step.ts'
import { memberProblem } from './members.ts'
import { completeIfJoined, joinedAnswer, rebalance } from './rebalance.ts'
import { replaceStaticMember } from './static-members.ts'

/** A member that does not know its id cannot send heartbeats; it joins again before this is over. As Kafka has it. */
const NEW_MEMBER_TIMEOUT_MS = 5 * 60 * 1000

/** Ids that a group expects at most; the oldest is forgotten then, and its owner told UNKNOWN_MEMBER_ID when it joins. */
const EXPECTED_MAX = 10_000

/** Someone joins a group that is not there: without a member id, that makes it. */
export function joinNewGroup(token: number, request: JoinRequest, around: Surroundings): Step {
  const created = emptyGroup(around.nowMs)
  const metadata = metadataToWrite(created, new Map())
  const write: GroupEffect = { type: 'write', write: { reason: 'empty' }, metadata }
  return andThen(unchanged(created, write), (group) => onJoin(group, token, request, around))
}

/** Someone joins. */
export function onJoin(group: ClassicGroup, token: number, request: JoinRequest, around: Surroundings): Step {
  const { memberId } = request
  if (isFull(group, memberId, around)) {
    const refused = andThen(unchanged(group, refusedJoin(token, errorCode.GROUP_MAX_SIZE_REACHED)), (next) =>
      remove(next, memberId, `the group has reached group.max.size (${around.sizeMax})`),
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
 * Whether there is no room for who joins. While a group rebalances those count who have joined, so that the last ones stay
 * outside of a group that was made smaller.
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
    const isCrowded = group.expected.size >= EXPECTED_MAX
    const room = isCrowded
      ? remove(group, group.expected.values().next().value!, 'too many ids are pending')
      : unchanged(group)
    return andThen(room, (next) =>
      unchanged(
        { ...next, expected: next.expected.add(freshId) },
        sessionOf(freshId, sessionTimeoutMs),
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
    ...saidBy(request),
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
  return andThen(unchanged(joined, sessionOf(id, NEW_MEMBER_TIMEOUT_MS)), (next) => rebalance(next, reason, around))
}

/** What a member says of itself each time that it joins. */
function saidBy({ protocols, rebalanceTimeoutMs, sessionTimeoutMs }: JoinRequest) {
  return { protocols, rebalanceTimeoutMs, sessionTimeoutMs }
}

function joinWithId(group: ClassicGroup, token: number, request: JoinRequest, around: Surroundings): Step {
  const { memberId, instanceId } = request
  const refuse = (error: ErrorCode) => unchanged(group, refusedJoin(token, error, memberId))
  if (group.expected.has(memberId)) {
    // Only dynamic members are given ids before they join.
    if (instanceId !== null) return unchanged(group, refusedJoin(token, errorCode.UNKNOWN_SERVER_ERROR))
    return addMember(group, memberId, token, request, around)
  }
  const problem = memberProblem(group, request, around.rules)
  if (problem !== undefined) return refuse(problem)
  const member = group.members.get(memberId)!
  const isNews = !areSameProtocols(member.protocols, request.protocols)
  switch (group.phase.kind) {
    case 'empty':
      return refuse(errorCode.UNKNOWN_MEMBER_ID)
    case 'preparing':
      return joinAgain(group, member, token, request, around)
    case 'completing':
      // The answer to its last JoinGroup may have been lost.
      if (!isNews) break
      return joinAgain(group, member, token, request, around)
    case 'stable':
      if (!isNews && group.leaderId !== memberId) break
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
  const joined = awaitJoin(group, { ...member, ...saidBy(request) }, token)
  const isSame = areSameProtocols(member.protocols, request.protocols)
  const how = isSame
    ? 'as the leader, which asks for a new assignment'
    : 'with another subscription or other owned partitions'
  const reason = withClientReason(`${memberLabel(member)} rejoined ${how}`, request.reason)
  return andThen(joined, (next) => rebalance(next, reason, around))
}
