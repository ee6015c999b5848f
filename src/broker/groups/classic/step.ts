/**
 * The state machine of a classic group: `(group, event, surroundings) → (group, effects)`. It does no I/O. The caller
 * performs the effects and reports their outcomes as later events.
 *
 * A group that does not exist is undefined, and a JoinGroup without a member id creates it. Deletion is decided
 * elsewhere. Source: Kafka's `GroupMetadataManager`; KIP-62, KIP-134, KIP-345, KIP-394, KIP-559, KIP-814.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { GroupEffect, GroupEvent, GroupRequest, GroupTimer, GroupWrite } from './group-events.ts'
import {
  andThen,
  refusedJoin,
  refusedSync,
  refuseWaiting,
  type Step,
  type Surroundings,
  sessionOf,
  unchanged,
} from './group-step.ts'
import { joinNewGroup, onJoin } from './joining.ts'
import { onHeartbeat, onLeave, onSessionTimeout } from './members.ts'
import { onRebalanceTimeout, onSyncTimeout, rebalance } from './rebalance.ts'
import { onReplaced } from './static-members.ts'
import { onAssigned, onSync } from './syncing.ts'

/** Applies an event to a group. */
export function step(
  group: ClassicGroup | undefined,
  event: GroupEvent,
  around: Surroundings,
): { readonly group: ClassicGroup | undefined; readonly effects: readonly GroupEffect[] } {
  if (group === undefined) return withoutGroup(event, around)
  switch (event.type) {
    case 'join':
      return onJoin(group, event.token, event.request, around)
    case 'sync':
      return onSync(group, event.token, event.request, around)
    case 'heartbeat':
      return onHeartbeat(group, event.token, event.request, around)
    case 'leave':
      return onLeave(group, event.token, event.members, around)
    case 'timeout':
      return onTimeout(group, event.timer, around)
    case 'written':
      return onWritten(group, event.write, event.error, around)
    case 'started':
      return onStarted(group, around)
    case 'stopped':
      return onStopped(group)
  }
}

/** A group that does not exist has no members. */
function withoutGroup(event: GroupEvent, around: Surroundings): ReturnType<typeof step> {
  if (event.type === 'join' && event.request.memberId === '') return joinNewGroup(event.token, event.request, around)
  const isRequest = 'token' in event
  return { group: undefined, effects: isRequest ? [refuseRequest(event, errorCode.UNKNOWN_MEMBER_ID)] : [] }
}

/** The error response to a request of any kind. */
export function refuseRequest(event: GroupRequest, error: ErrorCode): GroupEffect {
  const { type, token } = event
  switch (type) {
    case 'join':
      return refusedJoin(token, error, event.request.memberId)
    case 'sync':
      return refusedSync(token, error)
    case 'heartbeat':
      return { type: 'answer', token, answer: { kind: 'heartbeat', error } }
    case 'leave': {
      const isOfMembers = error === errorCode.UNKNOWN_MEMBER_ID
      const members = isOfMembers
        ? event.members.map(({ memberId, instanceId }) => ({ memberId, instanceId, error }))
        : []
      return { type: 'answer', token, answer: { kind: 'leave', error: isOfMembers ? errorCode.NONE : error, members } }
    }
  }
}

function onTimeout(group: ClassicGroup, timer: GroupTimer, around: Surroundings): Step {
  if (timer === 'rebalance') return onRebalanceTimeout(group, around)
  return timer === 'sync' ? onSyncTimeout(group, around) : onSessionTimeout(group, timer.memberId, around)
}

function onWritten(group: ClassicGroup, write: GroupWrite, error: ErrorCode, around: Surroundings): Step {
  switch (write.reason) {
    case 'assigned':
      return onAssigned(group, write, error, around)
    case 'replaced':
      return onReplaced(group, write, error)
    case 'empty':
      // The outcome does not matter: an empty group has nothing to lose, and its first assignment is written anyway.
      return unchanged(group)
  }
}

/** Every member gets a new session, because the new coordinator does not know how long it has been silent. */
function onStarted(group: ClassicGroup, around: Surroundings): Step {
  const effects = [...group.members.values()].map(({ id, sessionTimeoutMs }) => sessionOf(id, sessionTimeoutMs))
  const reason = reasonToRebalance(group, around)
  return reason === undefined
    ? { group, effects }
    : andThen({ group, effects }, (next) => rebalance(next, reason, around))
}

/** Why a group that was loaded or downgraded cannot keep its assignment. */
function reasonToRebalance(
  { members, leaderId, sinceMs }: ClassicGroup,
  { sizeMax }: Surroundings,
): string | undefined {
  if (members.size === 0) return undefined
  if (members.size > sizeMax) return `it has more members than group.max.size (${sizeMax})`
  if (sinceMs < 0) return 'its stored assignment may be incomplete'
  return leaderId !== null && members.has(leaderId) ? undefined : 'it has no leader'
}

/** Members with a pending request must find the new coordinator. */
function onStopped(group: ClassicGroup): Step {
  const effects = [...group.members.values()].flatMap((member) => refuseWaiting(member, errorCode.NOT_COORDINATOR))
  return { group, effects }
}
