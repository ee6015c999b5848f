/**
 * S16: in each generation of a group a partition belongs to one member, and an instance id to one. Members are told what is on
 * record, for the next coordinator has nothing else to go by: one that was told before could find its partitions with another
 * member of the same generation. Sources: KIP-345, KAFKA-8225, KAFKA-16030.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { SyncGroupRequest, SyncGroupResponse } from '../../../protocol/messages/14-sync-group.ts'
import { sameBytes } from '../../facts/batch.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import type { AssignedMember } from './assigned-group.ts'
import type { GroupInvariant, GroupJudged, GroupRecord } from './group-invariant.ts'
import type { RecordedGroup } from './group-records.ts'
import { namedPartition, partitionsIn } from './named-partition.ts'

const CONSUMERS = 'consumer'

export function onePartitionOneOwner(): GroupInvariant {
  return {
    name: 'S16 one partition has one owner',
    source: 'KIP-345; KAFKA-8225; KAFKA-16030',
    onRecord: checkOwners,
    onResponse(judged, response) {
      if (response.request.api === apis.syncGroup) checkTold(judged, response)
    },
  }
}

function checkOwners(judged: GroupJudged, name: string, group: RecordedGroup, where: GroupRecord): void {
  const owners = new Map<string, string>()
  const claim = (what: string, memberId: string): void => {
    const owner = owners.get(what)
    owners.set(what, memberId)
    if (owner === undefined) return
    judged.broken(
      `in generation ${group.generation} of the group ${name} both ${owner} and ${memberId} have ${what}`,
      where,
    )
  }
  for (const { memberId, groupInstanceId, assignment } of group.members) {
    if (groupInstanceId !== null) claim(`the instance id ${groupInstanceId}`, memberId)
    if (group.protocolType !== CONSUMERS || assignment.length === 0) continue
    for (const partition of partitionsIn(assignment)) claim(partition, memberId)
  }
}

function checkTold(judged: GroupJudged, response: SeenResponse): void {
  const { groupId, generationId, memberId } = response.request.body as SyncGroupRequest
  const { errorCode: code, assignment } = response.body as SyncGroupResponse
  const known = judged.known(response, groupId)
  if (code !== errorCode.NONE || known === undefined) return
  const { records, from } = known
  const isOnRecord = records.groupsSince(groupId, from).some(({ generation, members }) => {
    const member = members.find((one) => one.memberId === memberId)
    return generation === generationId && member !== undefined && sameBytes(member.assignment, assignment)
  })
  const isAssigned = records.assignedSince(groupId, from).some((group) => {
    const member = group?.members.get(memberId)
    return member?.epoch === generationId && isTold(judged, member, assignment)
  })
  if (isOnRecord || isAssigned) return
  judged.broken(
    `${judged.nameOf(response.request.server)} sent ${memberId} an assignment for generation ${generationId} of the group ${groupId} that is not persisted`,
    { partition: records.log.name },
  )
}

/** Whether a member of a group whose coordinator assigns is told what it has, and nothing else. */
function isTold(judged: GroupJudged, { assigned }: AssignedMember, assignment: Uint8Array): boolean {
  const told = assignment.length === 0 ? [] : partitionsIn(assignment)
  const has = new Set([...assigned].map((key) => namedPartition(judged, key).name))
  return told.length === has.size && told.every((name) => has.has(name))
}
