/** Checks the arguments of `sendOffsets`. JavaScript callers can pass anything. */

import type { CommittedOffset, GroupMetadata } from '../group/committed-offsets.ts'
import { clientFailure, type Outcome } from '../outcomes.ts'

/** Returns the identity under which the offsets are sent, or why they cannot be sent. */
export function senderOfOffsets(
  offsets: readonly CommittedOffset[],
  group: GroupMetadata | string,
): Outcome<GroupMetadata> {
  if (!Array.isArray(offsets) || !offsets.every(isOffset)) {
    return invalid('the offsets must be a list of { topic, partition, offset }, with integers that are not negative')
  }
  if (typeof group === 'string' && group !== '') {
    return { kind: 'ok', value: { groupId: group, memberId: '', generation: -1, groupInstanceId: null } }
  }
  if (!isGroupMetadata(group)) return invalid("the group must be a consumer's groupMetadata or a group id")
  const { groupId, memberId, generation, groupInstanceId } = group
  if (generation >= 0) return { kind: 'ok', value: { groupId, memberId, generation, groupInstanceId } }
  // Without a generation the coordinator would not fence the offsets.
  const message = `the consumer is not a member of the group ${groupId} now; abort, and poll to join again`
  return clientFailure('definite', 'NOT_A_MEMBER', message)
}

function isOffset(given: Partial<CommittedOffset> | null | undefined): boolean {
  const { topic, partition, offset, metadata = '', leaderEpoch = -1 } = given ?? {}
  const isPlace = typeof topic === 'string' && isInt32(partition) && partition >= 0
  return isPlace && Number.isSafeInteger(offset) && offset! >= 0 && typeof metadata === 'string' && isInt32(leaderEpoch)
}

function isGroupMetadata(given: Partial<GroupMetadata> | string | null | undefined): given is GroupMetadata {
  if (typeof given !== 'object' || given === null) return false
  const { groupId, memberId, generation, groupInstanceId } = given
  const hasNames = [groupId, memberId, groupInstanceId ?? ''].every((name) => typeof name === 'string')
  return hasNames && isInt32(generation)
}

function isInt32(value: number | undefined): value is number {
  return typeof value === 'number' && (value | 0) === value
}

function invalid(problem: string): Outcome<never> {
  return clientFailure('definite', 'INVALID_OFFSETS', `no offsets were sent: ${problem}`)
}
