/**
 * Heartbeats, leaves, session timeouts and the validation of offset commits in a classic group.
 *
 * Source: Kafka's `GroupMetadataManager` (`classicGroupHeartbeat…`, `classicGroupLeave…`,
 * `expireClassicGroupMemberHeartbeat`) and `ClassicGroup` (`validateMember`, `validateOffsetCommit`).
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { byLeave, byTimeout, memberLabel, type Removal } from '../members/group-reporter.ts'
import type { GroupRules } from '../rules.ts'
import { type ClassicGroup, hasEverybodyJoined } from './classic-group.ts'
import type { GroupEffect, HeartbeatRequest, LeaveAnswer, LeavingMember, MemberName } from './group-events.ts'
import { andThen, forEach, remove, type Step, type Surroundings, sessionOf, unchanged } from './group-step.ts'
import { completeJoin, rebalance } from './rebalance.ts'

/** The error for a sender that is unknown, or is a static member that has been replaced. Undefined for a valid member. */
export function memberProblem(
  group: ClassicGroup,
  { memberId, instanceId }: MemberName,
  rules: GroupRules,
): ErrorCode | undefined {
  if (instanceId !== null) {
    const owner = group.members.idOfInstance(instanceId)
    if (owner === undefined) return errorCode.UNKNOWN_MEMBER_ID
    if (rules.isReplaced(memberId, owner)) return errorCode.FENCED_INSTANCE_ID
  }
  return group.members.has(memberId) ? undefined : errorCode.UNKNOWN_MEMBER_ID
}

/** Restarts the member's session, and tells it whether it must rejoin. */
export function onHeartbeat(group: ClassicGroup, token: number, request: HeartbeatRequest, around: Surroundings): Step {
  const { memberId, generation } = request
  const answer = (error: ErrorCode): GroupEffect => ({ type: 'answer', token, answer: { kind: 'heartbeat', error } })
  const problem = memberProblem(group, request, around.rules)
  if (problem !== undefined) return unchanged(group, answer(problem))
  if (!around.rules.isCurrent(generation, group.generation)) {
    return unchanged(group, answer(errorCode.ILLEGAL_GENERATION))
  }
  const { sessionTimeoutMs } = group.members.get(memberId)!
  const isToJoin = group.phase.kind === 'preparing'
  return unchanged(
    group,
    sessionOf(memberId, sessionTimeoutMs),
    answer(isToJoin ? errorCode.REBALANCE_IN_PROGRESS : errorCode.NONE),
  )
}

/** Removes members. An administrator may name a static member by its instance id alone. */
export function onLeave(
  group: ClassicGroup,
  token: number,
  leaving: readonly LeavingMember[],
  around: Surroundings,
): Step {
  const members: LeaveAnswer['members'][number][] = []
  const labels: string[] = []
  const step = forEach(group, leaving, (next, request) => {
    const { memberId, instanceId } = request
    const id = memberId === '' && instanceId !== null ? (next.members.idOfInstance(instanceId) ?? '') : memberId
    const error = next.expected.has(id) ? undefined : memberProblem(next, { memberId: id, instanceId }, around.rules)
    members.push({ memberId, instanceId, error: error ?? errorCode.NONE })
    if (error !== undefined) return unchanged(next)
    const member = next.members.get(id)
    labels.push(member === undefined ? 'a member that had not finished joining' : memberLabel(member))
    return remove(next, id, byLeave(request))
  })
  const answered = andThen(step, (next) =>
    unchanged(next, { type: 'answer', token, answer: { kind: 'leave', error: errorCode.NONE, members } }),
  )
  if (labels.length === 0 || group.phase.kind === 'empty') return answered
  const reason = `${labels.length === 1 ? labels[0] : `${labels.length} members`} left`
  return andThen(answered, (next) => rebalance(next, reason, around))
}

/** The session of a member or of a pending member id has expired. */
export function onSessionTimeout(group: ClassicGroup, memberId: string, around: Surroundings): Step {
  const member = group.members.get(memberId)
  // A member with a pending request cannot send heartbeats. Its session restarts with the response.
  const isWaiting = member?.joining !== undefined || member?.syncing !== undefined
  if (member !== undefined && isWaiting && !member.isNew) return unchanged(group)
  const removal: Removal = member?.isNew
    ? { cause: 'first-rebalance', reason: 'the rebalance that it joined took too long' }
    : byTimeout('session', member?.sessionTimeoutMs ?? 0)
  return andThen(remove(group, memberId, removal), (next) => {
    if (next.phase.kind === 'preparing') return hasEverybodyJoined(next) ? completeJoin(next, around) : unchanged(next)
    return member === undefined
      ? unchanged(next)
      : rebalance(next, `the session of ${memberLabel(member)} expired`, around)
  })
}

/** The sender of an offset commit. */
export interface Committer extends MemberName {
  /** Negative if the sender is not a member. */
  readonly generation: number
  readonly isTransactional: boolean
}

/**
 * Validates an offset commit. A member's commit restarts its session. A client outside the group may commit only if the
 * group is empty.
 */
export function admitCommit(
  group: ClassicGroup,
  committer: Committer,
  { rules }: Pick<Surroundings, 'rules'>,
): { readonly error: ErrorCode; readonly effects: readonly GroupEffect[] } {
  const { memberId, instanceId, generation, isTransactional } = committer
  const refuse = (error: ErrorCode) => ({ error, effects: [] })
  const { phase, generation: currentGeneration } = group
  if (generation < 0 && phase.kind === 'empty') return refuse(errorCode.NONE)
  if (generation >= 0 || memberId !== '' || instanceId !== null) {
    const claim = { generation, currentGeneration, memberProblem: memberProblem(group, committer, rules) }
    const problem = rules.commitProblem(claim)
    if (problem !== undefined) return refuse(problem)
  } else if (!isTransactional && phase.kind !== 'empty') return refuse(errorCode.UNKNOWN_MEMBER_ID)
  if (isTransactional) return refuse(errorCode.NONE)
  // The member knows the new generation from JoinGroup, but has no partitions yet.
  if (phase.kind === 'completing') return refuse(errorCode.REBALANCE_IN_PROGRESS)
  const member = group.members.get(memberId)
  return { error: errorCode.NONE, effects: member === undefined ? [] : [sessionOf(memberId, member.sessionTimeoutMs)] }
}
