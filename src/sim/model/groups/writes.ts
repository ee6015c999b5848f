/** Applies the records of a batch to a group, when a coordinator loads or writes them. */

import { errorCode } from '../../../protocol/errors.ts'
import type { Batch } from '../../facts/batch.ts'
import type { FactOf } from '../facts.ts'
import type { Call } from './call.ts'
import { failPending } from './classic/changes.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import { type ConsumerGroup, membersOf } from './consumer-group.ts'
import { sessionOf, startAfterJoin } from './consumer-requests.ts'
import type { ShareGroup } from './share-group.ts'
import { shareSessionOf } from './share-requests.ts'
import { type LoggedRecord, recordsByGroup, type StoredGroup, withMarker, withRecord } from './stored-group.ts'
import type { GroupState, Term } from './term.ts'

function applyRecords(group: GroupState, records: readonly LoggedRecord[], stored: StoredGroup, batch: Batch): void {
  group.versions.push({ endOffset: batch.header.lastOffset + 1, stored })
  group.mayLinger = stored.offsets.length > 0 || (group.mayLinger && !records.some(deletesGroup))
}

export function deletesGroup({ record: { type, value } }: LoggedRecord): boolean {
  return value === null && (type === 'GroupMetadata' || type === 'ConsumerGroupMetadata')
}

/** Ends a transaction in all groups that have offsets of it. */
export function applyMarker(term: Term, marker: Batch): void {
  for (const group of term.groups.values()) {
    const stored = withMarker(group.stored, marker)
    if (stored === group.stored) continue
    applyRecords(group, [], stored, marker)
    group.usedUs = group.markedUs = term.nowUs
  }
}

/** Every member of a loaded group gets a full session. */
export function applyLoad(term: Term): void {
  for (const batch of term.replica.batches) {
    for (const [id, records] of recordsByGroup(batch))
      applyRecords(term.group(id), records, records.reduce(withRecord, term.group(id).stored), batch)
    if (batch.header.isControl) applyMarker(term, batch)
  }
  for (const group of term.groups.values()) {
    if (group.stored.classic !== undefined) group.classic = ClassicGroup.from(term, group.stored.classic)
    if (group.stored.share === undefined) startDeadlines(term, group)
    else startShareSessions(term, group)
  }
}

/** Applies the records that a coordinator has just written, and their consequences. */
export function applyWrite({ term, group, before, after, records, call }: FactOf<'GroupWritten'>, batch: Batch): void {
  const { classic, consumer } = after
  applyRecords(group, records, after, batch)
  // A join that deletes an empty consumer group goes on to create a classic one, even if it cannot store that.
  group.mayLinger ||= call?.api === 'JoinGroup' && records.some(deletesGroup)
  if (call !== undefined) Object.assign(call, { after, needsEnd: batch.header.lastOffset + 1 })
  group.usedUs = term.nowUs
  if (consumer !== before.consumer) group.changedUs = term.nowUs
  if (records.some(({ record }) => record.type === 'GroupMetadata' && record.value === null)) {
    for (const member of group.classic?.all ?? []) failPending(member, errorCode.REBALANCE_IN_PROGRESS)
    group.classic = undefined
  }
  if (classic !== undefined && group.classic === undefined) {
    group.classic = ClassicGroup.from(term, classic)
    // A downgraded group keeps all protocols of its members, although its record has only one.
    for (const member of group.classic.all) {
      const earlier = before.consumer?.members.get(member.id)?.subscriber.classicMemberMetadata?.supportedProtocols
      member.protocols = earlier ?? (call?.api === 'JoinGroup' ? call.body.protocols : member.protocols)
    }
  }
  if (after.share !== before.share) return applyShareWrite(term, group, before.share, call)
  if (consumer?.targetEpoch !== before.consumer?.targetEpoch) group.assignedUs = term.nowUs
  if (consumer?.epoch !== before.consumer?.epoch) group.keysAtEpoch = consumer?.subscribedPartitions(term.catalog)
  startDeadlines(term, group, before.consumer, call)
}

function applyShareWrite(term: Term, group: GroupState, before: ShareGroup | undefined, call: Call | undefined): void {
  const { share } = group.stored
  // The epochs that resets take say nothing about the topics.
  const isOfMembers = call?.api === 'ShareGroupHeartbeat' || share?.members.size !== before?.members.size
  if (share?.targetEpoch !== before?.targetEpoch) group.assignedUs = term.nowUs
  if (isOfMembers && share?.epoch !== before?.epoch) group.keysAtEpoch = share?.subscribedPartitions(term.catalog)
  startShareSessions(term, group)
}

function startShareSessions(term: Term, group: GroupState): void {
  const { deadlines, members } = group
  for (const id of deadlines.keys()) if (!members.some((member) => member.id === id)) deadlines.delete(id)
  for (const { id } of members) group.timeoutsOf(id).session ??= shareSessionOf(term, group)
}

function startDeadlines(term: Term, group: GroupState, before?: ConsumerGroup, call?: Call): void {
  const { deadlines, consumer } = group
  for (const id of deadlines.keys()) if (consumer?.members.has(id) !== true) deadlines.delete(id)
  for (const member of membersOf(consumer)) {
    const earlier = before?.members.get(member.id)
    const timeouts = group.timeoutsOf(member.id)
    if (earlier === undefined && call?.api === 'JoinGroup') startAfterJoin(term, timeouts, call)
    else if (earlier === undefined) timeouts.session = sessionOf(term, group, member)
    if (member.revoking !== earlier?.revoking && member.revoking.length > 0 && !member.isClassic)
      timeouts.rebalance = term.deadline(member.subscriber.rebalanceTimeoutMs)
  }
}
