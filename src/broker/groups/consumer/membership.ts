/**
 * Identifies the sender of a heartbeat: a known member with a valid epoch, a new member, or a static member that
 * replaces its previous incarnation. The checks, their order and their messages are Kafka's.
 */

import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { GroupRules } from '../rules.ts'
import { isWithin } from './assignment.ts'
import { type ConsumerGroup, type ConsumerMember, memberState, newMember } from './consumer-group.ts'
import { type Heartbeat, refused, type Step } from './group-step.ts'

export interface Identified {
  readonly member: ConsumerMember
  /** The id of the previous incarnation, which is removed. */
  readonly replacedId: string | undefined
}

/** Whether the sender would be one member too many. A static member that returns takes its own place. */
export function isFullFor(
  group: ConsumerGroup,
  { memberId, instanceId }: Pick<Heartbeat, 'memberId' | 'instanceId'>,
  sizeMax: number,
): boolean {
  if (group.members.size < sizeMax || group.members.has(memberId)) return false
  return instanceId === null || group.memberOfInstance(instanceId) === undefined
}

/** Returns the sender, or the error response if it is not a valid member. */
export function identify(group: ConsumerGroup, heartbeat: Heartbeat, rules: GroupRules): Identified | Step {
  const { memberId, memberEpoch, instanceId, owned } = heartbeat
  const isJoining = memberEpoch === MEMBER_EPOCH.join
  if (instanceId !== null && isJoining) return joiningInstance(group, memberId, instanceId, rules)
  const member = instanceId === null ? dynamicMember(group, memberId, isJoining) : staticMember(group, heartbeat)
  if ('answer' in member) return member
  const hasOnlyItsOwn = owned !== null && isWithin(owned, member.assigned)
  const claim = { asked: memberEpoch, epoch: member.epoch, previousEpoch: member.previousEpoch, hasOnlyItsOwn }
  // A member that rejoins has abandoned its partitions, so its epoch does not matter.
  if (isJoining || rules.isEpochAccepted(claim)) return { member, replacedId: undefined }
  return refused(
    errorCode.FENCED_MEMBER_EPOCH,
    `The consumer group member has a ${memberEpoch > member.epoch ? 'greater' : 'smaller'} member epoch (${memberEpoch}) than ` +
      `the one known by the group coordinator (${member.epoch}). The member must abandon all its partitions and rejoin.`,
  )
}

function dynamicMember(group: ConsumerGroup, memberId: string, isJoining: boolean): ConsumerMember | Step {
  const known = group.members.get(memberId)
  if (known !== undefined) return known
  if (isJoining) return newMember(memberId)
  return refused(errorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${group.id}.`)
}

/** Returns the static member that sent a request, or the error response. */
export function staticMember(
  group: ConsumerGroup,
  { memberId, instanceId }: Pick<Heartbeat, 'memberId' | 'instanceId'>,
): ConsumerMember | Step {
  const owner = group.memberOfInstance(instanceId!)
  if (owner === undefined) return refused(errorCode.UNKNOWN_MEMBER_ID, `Instance id ${instanceId} is unknown.`)
  return owner.id === memberId ? owner : fencedBy(owner, memberId, instanceId!)
}

function fencedBy(owner: ConsumerMember, memberId: string, instanceId: string): Step {
  const message = `Static member ${memberId} with instance id ${instanceId} was fenced by member ${owner.id}.`
  return refused(errorCode.FENCED_INSTANCE_ID, message)
}

function joiningInstance(
  group: ConsumerGroup,
  memberId: string,
  instanceId: string,
  rules: GroupRules,
): Identified | Step {
  const owner = group.memberOfInstance(instanceId)
  if (owner === undefined) return { member: group.members.get(memberId) ?? newMember(memberId), replacedId: undefined }
  if (owner.classic === null && !rules.isReleased(owner.epoch === MEMBER_EPOCH.away)) {
    const message = `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by ${owner.id} member.`
    return refused(errorCode.UNRELEASED_INSTANCE_ID, message)
  }
  // Unlike in Kafka, a member cannot replace another one, because its own assignment would be overwritten without a new epoch.
  if (owner.id !== memberId && group.members.has(memberId)) return fencedBy(owner, memberId, instanceId)
  return nextIncarnation(owner, memberId)
}

/** A returning static member keeps its partitions, which were not reassigned while it was away. */
export function nextIncarnation(owner: ConsumerMember, memberId: string): Identified {
  // A classic member can take over its own instance id while it still reads the partitions that it must revoke.
  const state = owner.revoking.size > 0 ? owner.state : memberState.stable
  const again = { id: memberId, epoch: 0, previousEpoch: 0, state }
  return { member: { ...owner, ...again }, replacedId: owner.id }
}
