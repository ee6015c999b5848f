/**
 * SyncGroup: the leader's assignment is persisted, and then each member gets its part.
 *
 * A generation has only one assignment. Source: Kafka's `GroupMetadataManager.classicGroupSyncToClassicGroup`.
 */

import { type ErrorCode, errorCode, errorName } from '../../../protocol/errors.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { GroupEffect, GroupWrite, SyncRequest } from './group-events.ts'
import { metadataToWrite } from './group-record.ts'
import {
  andThen,
  enter,
  forEach,
  NO_ASSIGNMENT,
  refusedSync,
  type Step,
  type Surroundings,
  sessionOf,
  unchanged,
} from './group-step.ts'
import { memberProblem } from './members.ts'
import { generationReport, rebalance, refuseSyncs } from './rebalance.ts'

type Assigned = Extract<GroupWrite, { readonly reason: 'assigned' }>

/** Handles SyncGroup. The leader's request carries the assignments of all members. */
export function onSync(group: ClassicGroup, token: number, request: SyncRequest, around: Surroundings): Step {
  const problem = syncProblem(group, request, around)
  if (problem !== undefined) return unchanged(group, refusedSync(token, problem))
  const member = group.members.get(request.memberId)!
  const asked = awaitSync(group, member, token)
  if (group.phase.kind === 'stable') return andThen(asked, (next) => answerSync(next, member.id))
  return group.leaderId === member.id ? andThen(asked, (next) => assign(next, request.assignments, around)) : asked
}

/** Makes a member wait for its assignment. If it has an earlier SyncGroup pending, that one gets REBALANCE_IN_PROGRESS. */
function awaitSync(group: ClassicGroup, member: ClassicMember, token: number): Step {
  const effects: GroupEffect[] = []
  if (member.syncing !== undefined) effects.push(refusedSync(member.syncing, errorCode.REBALANCE_IN_PROGRESS))
  group.members.set({ ...member, syncing: token, owesSync: false })
  if (member.owesSync && group.members.owingSync === 0) effects.push({ type: 'cancel-timer', timer: 'sync' })
  return { group, effects }
}

/** Writes the leader's assignment. */
function assign(group: ClassicGroup, assignments: ReadonlyMap<string, Uint8Array>, around: Surroundings): Step {
  const { phase, generation } = group
  if (phase.kind !== 'completing' || phase.isAssigning) return unchanged(group)
  const write: Assigned = { reason: 'assigned', generation, assignments }
  const metadata = metadataToWrite(group, assignments)
  const written = unchanged({ ...group, phase: { ...phase, isAssigning: true } }, { type: 'write', write, metadata })
  if (around.rules.tellsCommittedOnly) return written
  return andThen(written, (next) => onAssigned(next, write, errorCode.NONE, around))
}

/** The write of the assignment has ended. If it may not be committed, the group rebalances again. */
export function onAssigned(group: ClassicGroup, write: Assigned, error: ErrorCode, around: Surroundings): Step {
  if (group.phase.kind !== 'completing' || group.generation !== write.generation) return unchanged(group)
  if (error !== errorCode.NONE) {
    const reason = `the assignment could not be stored (${errorName(error)})`
    return andThen(refuseSyncs(group, error), (next) => rebalance(next, reason, around))
  }
  const { members } = group
  members.update((member) => ({ ...member, assignment: write.assignments.get(member.id) ?? NO_ASSIGNMENT }))
  const stable = unchanged(enter(group, around, { kind: 'stable' }), generationReport('GenerationCompleted', group))
  return andThen(stable, (next) => forEach(next, members.keys(), answerSync))
}

/** Sends the member its assignment if it waits in SyncGroup. */
function answerSync(group: ClassicGroup, memberId: string): Step {
  const { protocolType, protocol, members } = group
  const member = members.get(memberId)!
  const { syncing: token, assignment, sessionTimeoutMs } = member
  if (token === undefined) return unchanged(group)
  members.set({ ...member, syncing: undefined })
  const answer = { kind: 'sync' as const, error: errorCode.NONE, protocolType, protocol, assignment }
  return unchanged(group, { type: 'answer', token, answer }, sessionOf(memberId, sessionTimeoutMs))
}

function syncProblem(group: ClassicGroup, request: SyncRequest, { rules }: Surroundings): ErrorCode | undefined {
  if (group.phase.kind === 'empty') return errorCode.UNKNOWN_MEMBER_ID
  const problem = memberProblem(group, request, rules)
  if (problem !== undefined) return problem
  if (!rules.isCurrent(request.generation, group.generation)) return errorCode.ILLEGAL_GENERATION
  const isOther = (asked: string | null, known: string | null) => asked !== null && known !== null && asked !== known
  if (isOther(request.protocolType, group.protocolType) || isOther(request.protocol, group.protocol)) {
    return errorCode.INCONSISTENT_GROUP_PROTOCOL
  }
  return group.phase.kind === 'preparing' ? errorCode.REBALANCE_IN_PROGRESS : undefined
}
