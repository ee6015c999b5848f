/** What all steps of a classic group are made of: the next group with its effects, and what a step looks at. */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { memberLabel } from '../group-lines.ts'
import type { GroupRules } from '../rules.ts'
import type { ClassicGroup, Phase } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { GroupEffect, JoinAnswer, SyncAnswer } from './group-events.ts'

export interface Step {
  readonly group: ClassicGroup
  readonly effects: readonly GroupEffect[]
}

/** What a step looks at besides its group and event. */
export interface Surroundings {
  readonly rules: GroupRules
  /** Wall time in ms, for what is on record. */
  readonly nowMs: number
  /** Kafka's `group.initial.rebalance.delay.ms`. */
  readonly initialDelayMs: number
  /** Kafka's `group.max.size`. */
  readonly sizeMax: number
}

/** Nothing changes; these effects, if any. */
export function unchanged(group: ClassicGroup, ...effects: readonly GroupEffect[]): Step {
  return { group, effects }
}

/** A step, and another that goes on from where it ended. */
export function andThen(step: Step, next: (group: ClassicGroup) => Step): Step {
  const { group, effects } = next(step.group)
  return { group, effects: [...step.effects, ...effects] }
}

/** The group in another phase, from now on. */
export function enter(group: ClassicGroup, around: Surroundings, phase: Phase): ClassicGroup {
  return { ...group, phase, sinceMs: around.nowMs }
}

/** The session of a member begins anew. */
export function sessionOf(memberId: string, delayMs: number): GroupEffect {
  return { type: 'set-timer', timer: { memberId }, delayMs }
}

/** A line for the broker's log. */
export function logged(message: string): GroupEffect {
  return { type: 'log', message }
}

/** A JoinGroup that leads to nothing. */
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

/** A SyncGroup that leads to nothing. */
export function refusedSync(token: number, error: ErrorCode): GroupEffect {
  return { type: 'answer', token, answer: failedSync(error) }
}

export function failedSync(error: ErrorCode): SyncAnswer {
  return { kind: 'sync', error, protocolType: null, protocol: null, assignment: NO_ASSIGNMENT }
}

/** The assignment of who was given nothing. */
export const NO_ASSIGNMENT = new Uint8Array(0)

/** Answers what a member waits for with an error. */
export function refuseWaiting({ joining, syncing, id }: ClassicMember, error: ErrorCode): readonly GroupEffect[] {
  const isKnown = error !== errorCode.UNKNOWN_MEMBER_ID
  return [
    ...(joining === undefined ? [] : [refusedJoin(joining, error, isKnown ? id : '')]),
    ...(syncing === undefined ? [] : [refusedSync(syncing, error)]),
  ]
}

/**
 * A member leaves the group, or an id is not expected any longer. What it waits for is answered UNKNOWN_MEMBER_ID, so that
 * who is alive joins again; where it led, the one that has been there longest does.
 */
export function remove(group: ClassicGroup, memberId: string, reason: string): Step {
  const { members, expected } = group
  const member = members.get(memberId)
  const cancel: GroupEffect = { type: 'cancel-timer', timer: { memberId } }
  if (member === undefined) return expected.delete(memberId) ? unchanged(group, cancel) : unchanged(group)
  members.delete(memberId)
  const leaderId = group.leaderId === memberId ? (members.keys().next().value ?? null) : group.leaderId
  const line = logged(`removed ${memberLabel(member)}: ${reason}`)
  return unchanged({ ...group, leaderId }, cancel, line, ...refuseWaiting(member, errorCode.UNKNOWN_MEMBER_ID))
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
 * A member waits for the rebalance. Whom it has sent before, and lost patience with, is answered REBALANCE_IN_PROGRESS: the
 * same member asks again.
 */
export function awaitJoin(group: ClassicGroup, member: ClassicMember, token: number): Step {
  const { joining, id } = member
  const effects = joining === undefined ? [] : [refusedJoin(joining, errorCode.REBALANCE_IN_PROGRESS, id)]
  group.members.set({ ...member, joining: token })
  return { group, effects }
}
