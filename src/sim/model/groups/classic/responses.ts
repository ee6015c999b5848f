/** The successful responses of a classic group to JoinGroup and SyncGroup. Sources: KIP-559, KIP-814. */

import type { Call } from '../call.ts'
import type { Term } from '../term.ts'
import type { ClassicGroup, ClassicMember } from './classic-group.ts'

/** `isReplacement`: a static member has returned to a stable group, so it must not assign even if it is the leader. */
export function completeJoin(group: ClassicGroup, member: ClassicMember, call: Call, isReplacement = false): void {
  const { version } = call
  const isLeader = group.leaderId === member.id
  const hidesLeadership = isLeader && isReplacement && version < 9
  const members = group.all.map((each) => ({
    memberId: each.id,
    groupInstanceId: version >= 5 ? each.instanceId : null,
    metadata: group.metadataOf(each),
  }))
  call.expected = {
    memberId: member.id,
    generationId: group.generation,
    protocolType: version >= 7 ? group.protocolType : null,
    protocolName: group.protocol,
    leader: hidesLeadership ? member.previous?.id : group.leaderId,
    skipAssignment: isLeader && isReplacement && !hidesLeadership,
    members: isLeader && !hidesLeadership ? members : [],
  }
  if (!isReplacement) call.waitsFor = 'nothing'
}

/** An assignment that was loaded may not be committed yet. */
export function completeSync(term: Term, group: ClassicGroup, member: ClassicMember, call: Call): void {
  const protocol = call.version >= 5 ? { protocolType: group.protocolType, protocolName: group.protocol } : {}
  call.expected = { ...protocol, assignment: member.assignment }
  Object.assign(call, { waitsFor: 'commit', waitsSinceUs: term.nowUs, needsEnd: term.loadedEnd })
  Object.assign(member, { sync: undefined, session: term.deadline(member.sessionMs) })
}
