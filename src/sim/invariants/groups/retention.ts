import type { FactOf } from '../../model/facts.ts'
import { hasExpired, isOfDeletedTopic } from '../../model/groups/retention.ts'
import { isSamePartition, type StoredOffset } from '../../model/groups/stored-group.ts'
import { deletesGroup } from '../../model/groups/writes.ts'
import { differenceOf, findProblem } from '../findings.ts'
import { checkEach, guarantee, protocolRule } from '../invariant.ts'
import { inGroup, ofGroup, ofSuccess } from './listeners.ts'

export const offsetsAreDeletedForACause = guarantee('S17 offsets are deleted for a cause', {
  statement:
    'An offset is deleted only on request, with its topic, or when it has been unused for the retention time. A group is ' +
    'deleted only if it has no members. A deletion that succeeds is complete.',
  source: 'KIP-211; KIP-229; KIP-496',
  GroupWritten: ofGroup((fact, { catalogs }) => {
    const { term, group, call, before, after, records } = fact
    if (records.every(({ record }) => record.value !== null)) return undefined
    if (before.share !== undefined && after.share === undefined) {
      const isAsked = [...group.resets].some(({ api }) => api === 'DeleteGroups')
      return (group.hasMembers || !isAsked) && 'the group was deleted, although it is in use or nobody asked for that'
    }
    const isGone = records.some(deletesGroup) && !after.classic && !after.consumer
    if (isGone && !mayDeleteGroup(fact)) return 'the group was deleted, although it is in use'
    if (call?.api === 'DeleteGroups' && call.errors.length === 0) return false
    return findProblem(before.offsets, (offset) => {
      if (after.offsets.some((other) => isSamePartition(offset, other))) return undefined
      const name = `${offset.topic}-${offset.partition}`
      // A coordinator may act on committed metadata before its node reports the image.
      if (call?.removes?.includes(name) || isOfDeletedTopic(catalogs.at(Infinity), offset) !== 'no') return false
      const isEarly = !hasExpired(term, group, offset, Math.max(term.latestWallMs, term.node.wallMs))
      return isEarly && `the offset of ${name} was deleted, although it is in use or has not expired`
    })
  }),
  GroupCallAnswered: ofSuccess('after', {
    DeleteGroups: ({ after }) =>
      (after.classic ?? after.consumer ?? after.offsets[0]) !== undefined && 'records of it are left',
    OffsetDelete: ({ after, removes, expected, response }) => {
      const left = removes?.find((name) => after.offsets.some((one) => `${one.topic}-${one.partition}` === name))
      return left ? `the offset of ${left} is left` : differenceOf(expected, response)
    },
  }),
})

function mayDeleteGroup({ group, call, after }: FactOf<'GroupWritten'>): boolean {
  if (group.hasMembers) return false
  // A classic member replaces an empty consumer group, and its offsets stay.
  if (call?.api === 'DeleteGroups' || (call?.api === 'JoinGroup' && call.body.memberId === '')) return true
  return after.offsets.length === 0 && (group.classic?.pendingIds.size ?? 0) === 0
}

export const unusedOffsetsExpire = protocolRule('L7 unused offsets expire', {
  statement:
    'The offsets of a deleted topic are deleted at once. Expired offsets, and groups without members and offsets, are deleted ' +
    'by the next retention check.',
  source: 'KIP-211',
  // Since when each offset has been due for deletion, and why.
  initial: () => new WeakMap<StoredOffset, { readonly sinceUs: number; readonly isOrphaned: boolean }>(),
  GroupTick: (dueSince, fact, { isExcused }) => {
    const { term, group } = fact
    const { catalog, node } = term
    const { stored, usedUs, changedUs, markedUs } = group
    if (stored.share !== undefined) return undefined
    if (group.exists && !group.hasMembers && stored.offsets.length === 0 && !group.classic?.pendingIds.size) {
      const isLate = term.mustHaveExpired(term.retentionCheckFrom(Math.max(usedUs, changedUs)))
      return inGroup(fact, isLate && 'nothing is left, but the retention check has not deleted the group')
    }
    const live = stored.offsets.filter((offset) => isOfDeletedTopic(catalog, offset) !== 'yes')
    return checkEach(stored.offsets, (offset) => {
      // A tombstone deletes all offsets of its partition, so it waits while one of them belongs to a newer topic.
      const isOrphaned = !live.some((other) => isSamePartition(offset, other))
      if (!isOrphaned && !hasExpired(term, group, offset, node.wallMs)) return void dueSince.delete(offset)
      if (dueSince.get(offset)?.isOrphaned !== isOrphaned) dueSince.set(offset, { sinceUs: term.nowUs, isOrphaned })
      const sinceUs = Math.max(dueSince.get(offset)!.sinceUs, changedUs, markedUs ?? 0, node.quietSinceUs(['clock']))
      const mayHaveWaited = markedUs !== undefined && catalog.topicNamed(offset.topic) !== undefined
      const isPrompt = isOrphaned && !mayHaveWaited
      // A deletion whose write has failed waits for the retention check. It may have begun before the tick that found it due.
      const mayHaveFailed = (term.failedUs ?? -Infinity) >= dueSince.get(offset)!.sinceUs - node.slackUs
      const isLate =
        (isPrompt &&
          term.mustHaveExpired({ sinceUs, ms: term.sweepMs }) &&
          !isExcused("a coordinator's errors and delays", mayHaveFailed)) ||
        term.mustHaveExpired(term.retentionCheckFrom(sinceUs))
      const why = isOrphaned ? 'its topic was deleted' : 'it has expired'
      return (
        !isLate || inGroup(fact, `the offset of ${offset.topic}-${offset.partition} is still there, although ${why}`)
      )
    })
  },
})
