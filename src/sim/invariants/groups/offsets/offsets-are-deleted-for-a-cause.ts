import { errorCode } from '../../../../protocol/errors.ts'
import type { FactOf } from '../../../model/facts.ts'
import type { Call } from '../../../model/groups/call.ts'
import { expiryMsOf, isOfDeletedTopic } from '../../../model/groups/retention.ts'
import { hasOffsets, isSamePartition, type StoredOffset } from '../../../model/groups/stored-group.ts'
import { isGroupRecord } from '../../../model/groups/writes.ts'
import { guarantee } from '../../invariant.ts'
import { differenceOf, inGroup, nameOf } from '../messages.ts'

export const offsetsAreDeletedForACause = guarantee('S17 offsets are deleted for a cause', {
  statement:
    'An offset is deleted only on request, with its topic, or when it has been unused for the retention time. A group is ' +
    'deleted only if it has no members. A deletion that succeeds is complete.',
  source: 'KIP-211; KIP-229; KIP-496',
  on: {
    GroupWritten: (_, fact) => {
      const { before, after, records } = fact
      const isKept = (offset: StoredOffset): boolean => after.offsets.some((other) => isSamePartition(offset, other))
      const deleted = before.offsets.filter((offset) => !isKept(offset))
      const isGroupDeleted =
        records.some(({ record }) => isGroupRecord(record.type) && record.value === null) &&
        !after.classic &&
        !after.consumer
      if (deleted.length === 0 && !isGroupDeleted) return undefined
      const early = deleted.find((offset) => !mayDelete(fact, offset))
      if (early !== undefined)
        return inGroup(
          fact,
          `the offset of ${early.topic}-${early.partition} was deleted, although it is in use or has not expired`,
        )
      return inGroup(
        fact,
        isGroupDeleted && !mayDeleteGroup(fact) ? 'the group was deleted, although it is in use' : undefined,
      )
    },
    GroupCallAnswered: (_, { call }) => {
      if (call.error !== errorCode.NONE || call.errors.length > 0) return undefined
      if (call.api === 'DeleteGroups') {
        const { classic, consumer, offsets } = call.after
        return (
          (!classic && !consumer && offsets.length === 0) ||
          `${nameOf(call)} succeeded, but records of the group are left`
        )
      }
      if (call.api !== 'OffsetDelete') return undefined
      const left = call.after.offsets.find((offset) => isDeletedBy(call, offset))
      const problem = left
        ? `the offset of ${left.topic}-${left.partition} is left`
        : differenceOf(call.expected, call.response)
      return problem === undefined || `${nameOf(call)} succeeded, but ${problem}`
    },
  },
})

function isDeletedBy({ deletes = [] }: Call, offset: StoredOffset): boolean {
  return deletes.some((one) => isSamePartition(one, offset))
}

function mayDelete({ term, group, call }: FactOf<'GroupWritten'>, offset: StoredOffset): boolean {
  if (call?.api === 'DeleteGroups' && call.errors.length === 0) return true
  if ((call !== undefined && isDeletedBy(call, offset)) || isOfDeletedTopic(term.latestCatalog, offset) !== 'no')
    return true
  return Math.max(term.latestWallMs, term.node.wallMs) >= expiryMsOf(term, group, offset)
}

function mayDeleteGroup({ group, call, after }: FactOf<'GroupWritten'>): boolean {
  if (group.hasMembers) return false
  // A classic member replaces an empty consumer group, and its offsets stay.
  if (call?.api === 'DeleteGroups' || (call?.api === 'JoinGroup' && call.body.memberId === '')) return true
  return !hasOffsets(after) && (group.classic?.pendingIds.size ?? 0) === 0
}
