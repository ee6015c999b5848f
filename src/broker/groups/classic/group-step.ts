/** The building blocks of the state machine of a classic group. A step is the next state with its effects. */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { GroupChange } from '../../observe/group-events.ts'
import { memberRemoved, type Removal } from '../members/group-reporter.ts'
import type { GroupRules } from '../rules.ts'
import type { ClassicGroup, Phase } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { GroupEffect, JoinAnswer, SyncAnswer } from './group-events.ts'

export interface Step {
  readonly group: ClassicGroup
  readonly effects: readonly GroupEffect[]
}

/** The inputs of a step besides the group and the event. */
export interface Surroundings {
  readonly rules: GroupRules
  /** Wall time, for the timestamps in records. */
  readonly nowMs: number
  /** Kafka's `group.initial.rebalance.delay.ms`. */
  readonly initialDelayMs: number
  /** Kafka's `group.max.size`. */
  readonly sizeMax: number
  /** The maximum number of pending member ids. Beyond it the oldest is dropped, and its owner gets UNKNOWN_MEMBER_ID. */
  readonly expectedMax: number
  /** The session timeout of a new member, which cannot send heartbeats yet. */
  readonly newMemberTimeoutMs: number
}

/** A step that results in this group, with these effects. */
export function unchanged(group: ClassicGroup, ...effects: readonly GroupEffect[]): Step {
  return { group, effects }
}

/** Chains two steps and concatenates their effects. */
export function andThen(step: Step, next: (group: ClassicGroup) => Step): Step {
  const { group, effects } = next(step.group)
  return { group, effects: [...step.effects, ...effects] }
}

/** Moves the group to another phase. */
export function enter(group: ClassicGroup, around: Surroundings, phase: Phase): ClassicGroup {
  return { ...group, phase, sinceMs: around.nowMs }
}

/** Restarts the session timer of a member. */
export function sessionOf(memberId: string, delayMs: number): GroupEffect {
  return { type: 'set-timer', timer: { memberId }, delayMs }
}

export function reported(change: GroupChange): GroupEffect {
  return { type: 'report', change }
}

/** An error response to JoinGroup. */
export function refusedJoin(token: number, error: ErrorCode, memberId = ''): GroupEffect {
  return { type: 'answer', token, answer: failedJoin(error, memberId) }
}

export function failedJoin(error: ErrorCode, memberId = ''): JoinAnswer {
  return {
    kind: 'join',
    error,
    memberId,
    generation: -1,
    protocolType: null,
    protocol: null,
    leaderId: '',
    skipAssignment: false,
    members: [],
  }
}

/** An error response to SyncGroup. */
export function refusedSync(token: number, error: ErrorCode): GroupEffect {
  return { type: 'answer', token, answer: failedSync(error) }
}

export function failedSync(error: ErrorCode): SyncAnswer {
  return { kind: 'sync', error, protocolType: null, protocol: null, assignment: NO_ASSIGNMENT }
}

/** The assignment of a member that was given nothing. */
export const NO_ASSIGNMENT = new Uint8Array(0)

/** Fails the pending requests of a member. */
export function refuseWaiting({ joining, syncing, id }: ClassicMember, error: ErrorCode): readonly GroupEffect[] {
  const isKnown = error !== errorCode.UNKNOWN_MEMBER_ID
  return [
    ...(joining === undefined ? [] : [refusedJoin(joining, error, isKnown ? id : '')]),
    ...(syncing === undefined ? [] : [refusedSync(syncing, error)]),
  ]
}

/**
 * Removes a member or a pending member id. Its pending requests get UNKNOWN_MEMBER_ID, so that it rejoins if it is
 * alive. If it was the leader, the oldest remaining member becomes the leader.
 */
export function remove(group: ClassicGroup, memberId: string, removal: Removal): Step {
  const { members, expected } = group
  const member = members.get(memberId)
  const cancel: GroupEffect = { type: 'cancel-timer', timer: { memberId } }
  if (expected.delete(memberId)) {
    return unchanged(group, cancel, reported({ type: 'MemberIdDropped', memberId, cause: removal.cause }))
  }
  if (member === undefined) return unchanged(group)
  members.delete(memberId)
  const leaderId = group.leaderId === memberId ? (members.keys().next().value ?? null) : group.leaderId
  const report = reported(memberRemoved(member, removal))
  return unchanged({ ...group, leaderId }, cancel, report, ...refuseWaiting(member, errorCode.UNKNOWN_MEMBER_ID))
}

/** Takes a step for each item. Unlike a chain of `andThen`, it does not copy the effects each time. */
export function forEach<T>(
  group: ClassicGroup,
  items: Iterable<T>,
  next: (group: ClassicGroup, item: T) => Step,
): Step {
  const effects: GroupEffect[] = []
  let current = group
  for (const item of items) {
    const step = next(current, item)
    current = step.group
    effects.push(...step.effects)
  }
  return { group: current, effects }
}

/**
 * Makes a member wait for the rebalance. If it has an earlier JoinGroup pending, the client has given up on that one,
 * which gets REBALANCE_IN_PROGRESS.
 */
export function awaitJoin(group: ClassicGroup, member: ClassicMember, token: number): Step {
  const { joining, id } = member
  const effects = joining === undefined ? [] : [refusedJoin(joining, errorCode.REBALANCE_IN_PROGRESS, id)]
  group.members.set({ ...member, joining: token })
  return { group, effects }
}
