/**
 * SyncGroup and Heartbeat for a consumer group. A classic member gets its current assignment, and is asked to rejoin
 * when that must change.
 *
 * Source: Kafka's `GroupMetadataManager` (`classicGroupSyncToConsumerGroup`, `classicGroupHeartbeatToConsumerGroup`).
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { CONSUMERS } from '../classic/consumer-metadata.ts'
import type { HeartbeatAnswer, HeartbeatRequest, SyncAnswer, SyncRequest } from '../classic/group-events.ts'
import { failedSync } from '../classic/group-step.ts'
import { includes, where } from '../consumer/assignment.ts'
import { assignmentFor } from '../consumer/classic-subscription.ts'
import { type ClassicSide, type ConsumerGroup, type ConsumerMember, memberState } from '../consumer/consumer-group.ts'
import type { GroupTimer, Step, Surroundings } from '../consumer/group-step.ts'
import { sessionOf } from '../consumer/heartbeat.ts'
import { staticMember } from '../consumer/membership.ts'
import { epochToReach } from '../consumer/target.ts'
import type { GroupRules } from '../rules.ts'

type ClassicConsumer = ConsumerMember & { readonly classic: ClassicSide }

/** Returns the member's current assignment. */
export function onSync(group: ConsumerGroup, request: SyncRequest, around: Surroundings): Step<SyncAnswer> {
  const refuse = (error: ErrorCode, ...timers: readonly GroupTimer[]) => ({
    records: [],
    timers,
    answer: failedSync(error),
  })
  const member = memberOf(group, request, around.rules)
  if (typeof member === 'number') return refuse(member)
  const { protocolType, protocol } = request
  const { name } = member.classic.protocols[0]!
  const isOther = (protocolType ?? CONSUMERS) !== CONSUMERS || (protocol ?? name) !== name
  if (isOther) return refuse(errorCode.INCONSISTENT_GROUP_PROTOCOL)
  // A member that must revoke partitions has already rejoined, and first needs to learn which ones it keeps.
  const isBehind = member.epoch < epochToJoin(group, around) && member.state !== memberState.revoking
  if (isBehind) return refuse(errorCode.REBALANCE_IN_PROGRESS, toJoin(member))
  const assignment = assignmentFor(member.classic, member.assigned, around.topics)
  return {
    records: [],
    timers: [{ kind: 'sync', memberId: member.id, delayMs: undefined }, sessionOf(member, around)],
    answer: { kind: 'sync', error: errorCode.NONE, protocolType, protocol, assignment },
  }
}

/** Restarts the member's session, and tells it whether it must rejoin. */
export function onHeartbeat(
  group: ConsumerGroup,
  request: HeartbeatRequest,
  around: Surroundings,
): Step<HeartbeatAnswer> {
  const member = memberOf(group, request, around.rules)
  if (typeof member === 'number') return { records: [], timers: [], answer: { kind: 'heartbeat', error: member } }
  const isToJoin =
    member.epoch < epochToJoin(group, around) ||
    member.state === memberState.revoking ||
    (member.state === memberState.waiting && !isWaiting(group, member, around.rules))
  return {
    records: [],
    timers: [sessionOf(member, around), ...(isToJoin ? [toJoin(member)] : [])],
    answer: { kind: 'heartbeat', error: isToJoin ? errorCode.REBALANCE_IN_PROGRESS : errorCode.NONE },
  }
}

/**
 * A classic member rejoins once there is a new target, which the heartbeats of the other protocol compute. If the group has only
 * classic members, a join must compute it. Kafka does not ask for one, and leaves the partitions of a removed member without an owner.
 */
function epochToJoin(group: ConsumerGroup, around: Surroundings): number {
  return group.classicMembers < group.members.size ? group.targetEpoch : epochToReach(group, around)
}

function memberOf(group: ConsumerGroup, request: HeartbeatRequest, rules: GroupRules): ClassicConsumer | ErrorCode {
  const { memberId, instanceId, generation } = request
  const member = instanceId === null ? group.members.get(memberId) : staticMember(group, request)
  if (member === undefined) return errorCode.UNKNOWN_MEMBER_ID
  if ('answer' in member) return member.answer.error
  const { classic } = member
  if (classic === null) return errorCode.UNKNOWN_MEMBER_ID
  return rules.isCurrent(generation, member.epoch) ? { ...member, classic } : errorCode.ILLEGAL_GENERATION
}

/** The member must rejoin within one rebalance timeout of the first time it was asked to. */
function toJoin({ id: memberId, rebalanceTimeoutMs: delayMs }: ConsumerMember): GroupTimer {
  return { kind: 'join', memberId, delayMs }
}

/** Whether other members still hold partitions of this member's target. */
function isWaiting(group: ConsumerGroup, { id, assigned }: ConsumerMember, rules: GroupRules): boolean {
  const taken = where(
    group.targetOf(id),
    (topicId, partition) => !includes(assigned, topicId, partition) && !rules.isFree(group.ownerOf(topicId, partition)),
  )
  return taken.size > 0
}
