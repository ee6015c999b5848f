/**
 * How a share group (KIP-932) must treat heartbeats and resets: which errors apply, and which timeouts start.
 *
 * A reset is a call that sets or deletes offsets, or deletes the group. It waits for earlier resets and for the share coordinators,
 * so it may meet any version that the group has had since it started.
 */

import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { codesIf, codesOf } from '../error-codes.ts'
import { type Call, fail, identityErrors, type RequestOf, refuse } from './call.ts'
import type { StoredGroup } from './stored-group.ts'
import type { GroupState, RoutedCall, Term } from './term.ts'

const MEMBER_ID_LENGTH_MAX = 36
/** A group refuses further resets while this many changes are pending. One of them may be an initialization. */
const CHANGES_MAX = 16

export function isMalformedShareHeartbeat(body: RequestOf<'ShareGroupHeartbeat'>): boolean {
  const { groupId, memberId, memberEpoch, rackId } = body
  if ([groupId, memberId, rackId].some((text) => text?.trim() === '')) return true
  const lacksTopics = memberEpoch === MEMBER_EPOCH.join && !body.subscribedTopicNames?.length
  return lacksTopics || memberEpoch < MEMBER_EPOCH.leave || memberId.length > MEMBER_ID_LENGTH_MAX
}

export function shareHeartbeat(term: Term, state: GroupState, call: Call<'ShareGroupHeartbeat'>): void {
  const { memberId, memberEpoch } = call.body
  const { share } = state.stored
  const isJoin = memberEpoch === MEMBER_EPOCH.join
  if (share === undefined && (!isJoin || state.exists)) return void refuse(call, [errorCode.GROUP_ID_NOT_FOUND])
  const resets = isJoin && !state.hasMembers ? [...state.resets] : []
  // A member that joined during a reset could get records of the old state.
  const errors = codesIf({
    COORDINATOR_LOAD_IN_PROGRESS: resets.some(({ isAlone, before, after }) => isAlone && after !== before),
    GROUP_MAX_SIZE_REACHED: memberEpoch >= 0 && !term.hasRoom('group.share.max.size', state.members, memberId),
  })
  call.possibleErrors = codesIf({
    COORDINATOR_LOAD_IN_PROGRESS: resets.length > 0,
    GROUP_ID_NOT_FOUND: share === undefined && state.mayLinger,
  })
  if (refuse(call, isJoin ? [] : senderErrors(state, call.body), errors)) return
  call.waitsFor = 'commit'
  call.isIdle = isIdle(term, state)
  if (memberEpoch < 0) call.removes = [memberId]
  else if (share?.members.has(memberId)) state.timeoutsOf(memberId).session = shareSessionOf(term, state)
}

/** A change ends when its result is committed. The group's record does not show one whose topic has been deleted. */
function isIdle(term: Term, { resets, stored: { share }, usedUs }: GroupState): boolean {
  if (resets.size > 0 || share?.initializing.length || term.catalog.deleted.length > 0) return false
  return (
    !share?.initialized.length || (term.isCommitted(term.appliedEnd) && term.hasHadTime({ sinceUs: usedUs, ms: 0 }))
  )
}

export function shareSessionOf(term: Term, { id }: GroupState) {
  return term.deadline(term.groupMs(id, 'session.timeout', term.catalog, 'share'))
}

/** The response with a new epoch may have been lost, so a member may use its previous one. */
function senderErrors({ members, stored }: GroupState, { memberId, memberEpoch }: RequestOf<'ShareGroupHeartbeat'>) {
  const member = stored.share?.members.get(memberId)
  if (member === undefined || memberEpoch < 0) return identityErrors(members, memberId, null)
  return codesIf({ FENCED_MEMBER_EPOCH: memberEpoch !== member.epoch && memberEpoch !== member.previousEpoch })
}

export function reset(state: GroupState, call: Call): void {
  if (state.resets.size >= CHANGES_MAX) return fail(call, errorCode.COORDINATOR_LOAD_IN_PROGRESS)
  call.possibleErrors = codesIf({ COORDINATOR_LOAD_IN_PROGRESS: state.resets.size + 1 >= CHANGES_MAX })
  call.waitsFor = 'states'
  state.resets.add(call)
}

/** The versions of its group that a call may have met or written, oldest first. */
export function versionsMetBy({ group, before }: RoutedCall): readonly StoredGroup[] {
  const { versions } = group!
  return versions.slice(versions.findLastIndex(({ stored }) => stored === before)).map(({ stored }) => stored)
}

/** The errors of a share coordinator that a deletion passes on. The invariants of share groups check their causes. */
export const stateErrors = codesOf(
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'NOT_COORDINATOR',
  'FENCED_STATE_EPOCH',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_SERVER_ERROR',
)

/** The errors with which a reset may be answered now, including NONE. */
export function outcomesOfReset(call: RoutedCall): readonly number[] {
  const { api, term, group, waitsSinceUs } = call
  const versions = versionsMetBy(call)
  const creates = api === 'AlterShareGroupOffsets'
  const isTaken = ({ classic, consumer, offsets }: StoredGroup) => (classic ?? consumer ?? offsets[0]) !== undefined
  const mayBeTaken = group!.mayLinger || group!.classic !== undefined || versions.some(isTaken)
  const outcomes = codesIf({
    NONE: versions.some((one) => (one.share ? one.share.members.size === 0 : creates && !isTaken(one))),
    NON_EMPTY_GROUP: versions.some(({ share }) => share?.state === 'Stable'),
    GROUP_ID_NOT_FOUND: creates ? mayBeTaken : versions.some(({ share }) => share === undefined),
  })
  const hasFailed = (term!.failedUs ?? -1) >= waitsSinceUs
  return [
    ...(term!.isCommitted(call.needsEnd) ? outcomes : []),
    ...term!.commitFailuresOf(call),
    ...(hasFailed || api === 'DeleteGroups' ? stateErrors : []),
  ]
}
