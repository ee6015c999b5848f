/** Applies the records of a batch to a group, when a coordinator loads or writes them. */

import { errorCode } from '../../../protocol/errors.ts'
import type { Batch } from '../../facts/batch.ts'
import type { Call } from './call.ts'
import { failPending } from './classic/changes.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import { membersOf, subscribedTopics, usesClassicProtocol } from './consumer-group.ts'
import { start, startAfterJoin } from './consumer-requests.ts'
import type { ConsumerGroup, LoggedRecord, StoredGroup } from './stored-group.ts'
import { hasOffsets, withMarker } from './stored-group.ts'
import { type GroupState, groupSettingOf, type Term } from './term.ts'

export function applyRecords(
  group: GroupState,
  records: readonly LoggedRecord[],
  stored: StoredGroup,
  endOffset: number,
): void {
  group.versions.push({ endOffset, stored })
  const isDeleted = records.some(({ record }) => isGroupRecord(record.type) && record.value === null)
  if (hasOffsets(stored)) group.mayLinger = true
  else if (isDeleted) group.mayLinger = false
}

/** Ends a transaction in all groups that have offsets of it. */
export function applyMarker(term: Term, marker: Batch): void {
  for (const group of term.groups.values()) {
    const stored = withMarker(group.stored, marker)
    if (stored === group.stored) continue
    applyRecords(group, [], stored, marker.header.lastOffset + 1)
    group.usedUs = group.markedUs = term.nowUs
  }
}

export function isGroupRecord(type: string): boolean {
  return type === 'GroupMetadata' || type === 'ConsumerGroupMetadata'
}

/** Every member of a loaded group gets a full session. */
export function applyLoad(term: Term, group: GroupState): void {
  const { classic } = group.stored
  if (classic !== undefined) group.classic = ClassicGroup.from(term, classic)
  startDeadlines(term, group, undefined, undefined)
}

/** Applies the consequences of the records that a coordinator has just written. `before` is the group without them. */
export function applyWrite(
  term: Term,
  group: GroupState,
  before: StoredGroup,
  records: readonly LoggedRecord[],
  call: Call | undefined,
): void {
  const { classic, consumer } = group.stored
  group.usedUs = term.nowUs
  if (consumer !== before.consumer) group.changedUs = term.nowUs
  if (records.some(({ record }) => record.type === 'GroupMetadata' && record.value === null)) {
    for (const member of group.classic?.all ?? []) failPending(member, errorCode.REBALANCE_IN_PROGRESS)
    group.classic = undefined
  }
  if (classic !== undefined) group.classic ??= loadOrConvert(term, group, before.consumer, call)
  if (consumer?.targetEpoch !== before.consumer?.targetEpoch) group.assignedUs = term.nowUs
  if (consumer?.epoch !== before.consumer?.epoch) group.topicsAtEpoch = consumer && topicsOf(term, consumer)
  startDeadlines(term, group, before.consumer, call)
}

/** A downgraded group keeps all protocols of its members, although its record has only one. */
function loadOrConvert(
  term: Term,
  { stored }: GroupState,
  before: ConsumerGroup | undefined,
  call: Call | undefined,
): ClassicGroup {
  const group = ClassicGroup.from(term, stored.classic!)
  for (const member of group.all) {
    const earlier = before?.members.get(member.id)?.subscriber.classicMemberMetadata?.supportedProtocols
    member.protocols = earlier ?? (call?.api === 'JoinGroup' ? call.body.protocols : member.protocols)
  }
  return group
}

/** The subscribed topics with their ids and sizes, as one text. */
export function topicsOf(term: Term, group: ConsumerGroup): string {
  return JSON.stringify(subscribedTopics(term.catalog, group))
}

function startDeadlines(
  term: Term,
  group: GroupState,
  before: ConsumerGroup | undefined,
  call: Call | undefined,
): void {
  const { deadlines, stored } = group
  for (const id of deadlines.keys()) if (stored.consumer?.members.has(id) !== true) deadlines.delete(id)
  for (const member of membersOf(stored.consumer)) {
    const { id, subscriber, revoking } = member
    const earlier = before?.members.get(id)
    if (earlier === undefined) {
      const sessionMs =
        subscriber.classicMemberMetadata?.sessionTimeoutMs ??
        groupSettingOf(term.node, term.catalog, group.id, 'consumer.session.timeout.ms')
      if (call?.api === 'JoinGroup') startAfterJoin(term, group, id, call, sessionMs)
      else start(term, group, id, 'session', sessionMs)
    }
    if (revoking !== earlier?.revoking && revoking.length > 0 && !usesClassicProtocol(member)) {
      start(term, group, id, 'rebalance', subscriber.rebalanceTimeoutMs)
    }
  }
}
