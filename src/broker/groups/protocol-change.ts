/**
 * Routes the requests of members by the type of their group. The first member that uses the consumer protocol upgrades
 * a classic group, and the group is downgraded when the last such member leaves (see `mixed/`). An empty group takes
 * the protocol of the next member that joins. Committed offsets are kept in all cases. A share group refuses both protocols.
 */

import { MEMBER_EPOCH } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type {
  HeartbeatAnswer as ClassicHeartbeatAnswer,
  HeartbeatRequest,
  JoinAnswer,
  JoinRequest,
  LeaveAnswer,
  LeavingMember,
  SyncAnswer,
  SyncRequest,
} from './classic/group-events.ts'
import { failedJoin } from './classic/group-step.ts'
import { type Heartbeat, type HeartbeatAnswer, refused } from './consumer/group-step.ts'
import type { GroupShard } from './group-shard.ts'

/** Handles ConsumerGroupHeartbeat. */
export function takeHeartbeat(
  { classic, consumers, shares }: GroupShard,
  groupId: string,
  heartbeat: Heartbeat,
  answered: (answer: HeartbeatAnswer) => void,
): void {
  const group = consumers.has(groupId) ? undefined : classic.get(groupId)
  if (group === undefined && !shares.has(groupId)) return consumers.heartbeat(groupId, heartbeat, answered)
  if (group === undefined || heartbeat.memberEpoch !== MEMBER_EPOCH.join) {
    return answered(refused(errorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a consumer group.`).answer)
  }
  consumers.takeOver(groupId, group, heartbeat, answered)
  if (consumers.has(groupId)) classic.handedOver(groupId, group)
}

export function takeJoin(
  { classic, consumers, shares }: GroupShard,
  groupId: string,
  request: JoinRequest,
  answered: (answer: JoinAnswer) => void,
): void {
  if (shares.has(groupId)) return answered(failedJoin(errorCode.INCONSISTENT_GROUP_PROTOCOL))
  const group = consumers.get(groupId)
  if (group !== undefined && group.members.size > 0) return consumers.join(groupId, request, answered)
  // A new member replaces the empty consumer group. A member that already has an id gets UNKNOWN_MEMBER_ID.
  if (group !== undefined && request.memberId === '' && !consumers.deleteIfEmpty(groupId)) {
    return answered(failedJoin(errorCode.COORDINATOR_NOT_AVAILABLE))
  }
  classic.join(groupId, request, answered)
}

export function takeSync(
  { classic, consumers }: GroupShard,
  groupId: string,
  request: SyncRequest,
  answered: (answer: SyncAnswer) => void,
): void {
  if (consumers.has(groupId)) consumers.sync(groupId, request, answered)
  else classic.sync(groupId, request, answered)
}

export function takeClassicHeartbeat(
  { classic, consumers }: GroupShard,
  groupId: string,
  request: HeartbeatRequest,
  answered: (answer: ClassicHeartbeatAnswer) => void,
): void {
  if (consumers.has(groupId)) consumers.classicHeartbeat(groupId, request, answered)
  else classic.heartbeat(groupId, request, answered)
}

export function takeLeave(
  { classic, consumers }: GroupShard,
  groupId: string,
  members: readonly LeavingMember[],
  answered: (answer: LeaveAnswer) => void,
): void {
  if (consumers.has(groupId)) consumers.remove(groupId, members, answered)
  else classic.leave(groupId, members, answered)
}
