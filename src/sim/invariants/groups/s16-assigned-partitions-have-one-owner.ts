/**
 * S16 where the coordinator assigns: a partition belongs to one member at a time. Nobody is given one that somebody else has, or is still
 * to give back; and it is taken from nobody who has not said that he reads it no longer, unless he has left. That goes for members of the
 * classic protocol too, from the moment in which their group becomes one of the new one.
 *
 * A static member keeps its name until it has left. Who speaks the classic protocol says no word when he leaves, and takes a name from
 * whoever has it: there the name changes hands at once. Sources: KIP-848; KIP-345; KAFKA-17228.
 */

import { type AssignedGroup, AWAY_EPOCH, heldBy } from './assigned-group.ts'
import type { GroupInvariant, GroupJudged } from './group-invariant.ts'
import type { RecordedGroup } from './group-records.ts'
import { namedPartition, partitionsIn } from './named-partition.ts'
import { Statements } from './statements.ts'

export function assignedPartitionsHaveOneOwner(): GroupInvariant {
  const statements = new Statements()
  return {
    name: 'S16 assigned partitions have one owner',
    source: 'KIP-848',
    onRequest(request) {
      statements.note(request)
    },
    onResponse(_judged, response) {
      statements.noteResponse(response)
    },
    onAssigned(judged, name, { before, after, classic }, where) {
      if (after === undefined) return
      const broken = (what: string): void => judged.broken(`in the group ${name} ${what}`, where)
      checkOwners(judged, after, broken)
      if (before !== undefined) checkLeavings(judged, { before, after }, statements, broken)
      if (classic !== undefined) checkTakenOver(judged, { classic, after }, statements, broken)
    },
  }
}

type Broken = (what: string) => void

function checkOwners(judged: GroupJudged, { members }: AssignedGroup, broken: Broken): void {
  const owners = new Map<string, string>()
  for (const [memberId, member] of members) {
    for (const partition of heldBy(member)) {
      const owner = owners.get(partition)
      if (owner !== undefined) broken(`both ${owner} and ${memberId} own ${namedPartition(judged, partition).name}`)
      owners.set(partition, memberId)
    }
  }
}

function checkLeavings(
  judged: GroupJudged,
  { before, after }: Readonly<Record<'before' | 'after', AssignedGroup>>,
  statements: Statements,
  broken: Broken,
): void {
  for (const [memberId, member] of before.members) {
    const now = after.members.get(memberId)
    if (now === undefined) {
      const heir = [...after.members].find(
        ([, { instanceId }]) => instanceId !== null && instanceId === member.instanceId,
      )
      if (heir === undefined || member.epoch === AWAY_EPOCH || member.isClassic || heir[1].isClassic) continue
      broken(`${heir[0]} has taken the instance id ${member.instanceId} from ${memberId}, which has not left`)
    } else if (now.epoch !== AWAY_EPOCH) {
      const kept = heldBy(now)
      const taken = heldBy(member)
        .filter((partition) => !kept.includes(partition))
        .map((partition) => namedPartition(judged, partition))
        .find((partition) => !statements.hasGivenUp(memberId, member, partition))
      if (taken !== undefined) broken(takenFrom(memberId, taken.name))
    }
  }
}

/** Members go on with what the leader of their classic group gave them last. */
function checkTakenOver(
  judged: GroupJudged,
  { classic, after }: { readonly classic: RecordedGroup; readonly after: AssignedGroup },
  statements: Statements,
  broken: Broken,
): void {
  const epochs = { epoch: classic.generation, previousEpoch: classic.generation }
  for (const { memberId, assignment } of classic.members) {
    const now = after.members.get(memberId)
    if (now === undefined || assignment.length === 0) continue
    const kept = heldBy(now).map((partition) => namedPartition(judged, partition).name)
    const taken = partitionsIn(assignment).find(
      (name) =>
        !kept.includes(name) &&
        !statements.hasNeverHad(memberId, classic.generation, name) &&
        !statements.hasGivenUp(memberId, epochs, { key: name, name }),
    )
    if (taken !== undefined) broken(takenFrom(memberId, taken))
  }
}

function takenFrom(memberId: string, partition: string): string {
  return `${partition} was taken from ${memberId}, which has not confirmed its revocation`
}
