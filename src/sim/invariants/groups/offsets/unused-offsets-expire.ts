import { topicNamed } from '../../../model/groups/catalog.ts'
import { expiryMsOf, isOfDeletedTopic } from '../../../model/groups/retention.ts'
import { hasOffsets, isSamePartition, type StoredOffset } from '../../../model/groups/stored-group.ts'
import { checkEach, protocolRule } from '../../invariant.ts'
import { inGroup } from '../messages.ts'

export const unusedOffsetsExpire = protocolRule<
  WeakMap<StoredOffset, { readonly sinceUs: number; readonly isOrphaned: boolean }>
>('L7 unused offsets expire', {
  statement:
    'The offsets of a deleted topic are deleted at once. Expired offsets, and groups without members and offsets, are deleted ' +
    'by the next retention check.',
  source: 'KIP-211',
  // Since when each offset has been due for deletion, and why.
  initial: () => new WeakMap(),
  on: {
    GroupTick: (dueSince, fact) => {
      const { term, group } = fact
      const { offsets } = group.stored
      const isUnused =
        group.exists && !group.hasMembers && !hasOffsets(group.stored) && (group.classic?.pendingIds.size ?? 0) === 0
      if (isUnused) {
        const isLate = term.hasCheckedRetentionSince(Math.max(group.usedUs, group.changedUs))
        return inGroup(
          fact,
          isLate
            ? 'there are neither members nor offsets, but the retention check has not deleted the group'
            : undefined,
        )
      }
      return checkEach(offsets, (offset) => {
        // A tombstone deletes all offsets of its partition, so it waits while one of them belongs to a newer topic.
        const isOrphaned = offsets.every(
          (other) => !isSamePartition(offset, other) || isOfDeletedTopic(term.catalog, other) === 'yes',
        )
        if (!isOrphaned && term.node.wallMs < expiryMsOf(term, group, offset)) return void dueSince.delete(offset)
        if (dueSince.get(offset)?.isOrphaned !== isOrphaned) dueSince.set(offset, { sinceUs: term.nowUs, isOrphaned })
        const { changedUs, markedUs } = group
        const sinceUs = Math.max(
          dueSince.get(offset)!.sinceUs,
          changedUs,
          markedUs ?? 0,
          term.node.quietSinceUs(['clock']),
        )
        const mayHaveWaited = markedUs !== undefined && topicNamed(term.catalog, offset.topic) !== undefined
        const isPrompt = isOrphaned && term.failedUs === undefined && !mayHaveWaited
        const isLate = isPrompt
          ? term.mustHaveExpired({ sinceUs, ms: term.sweepMs })
          : term.hasCheckedRetentionSince(sinceUs)
        const why = isOrphaned ? 'its topic was deleted' : 'it has expired'
        return inGroup(
          fact,
          isLate ? `the offset of ${offset.topic}-${offset.partition} is still there, although ${why}` : undefined,
        )
      })
    },
  },
})
