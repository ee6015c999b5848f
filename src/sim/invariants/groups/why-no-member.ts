/** Whether who asks is a member of its group no longer, by what was on record when it asked. */

import type { AssignedGroup } from './assigned-group.ts'
import type { Known } from './group-invariant.ts'
import type { RecordedGroup } from './group-records.ts'

/** As who somebody asks. The generation is a member's epoch where the coordinator assigns. */
export interface Asking {
  readonly memberId: string
  readonly generationId: number
}

/** Why it is none, as a clause; undefined where it may be one. */
export function whyNoMember({ records, from }: Known, group: string, asking: Asking): string | undefined {
  const assigned = records.assignedSince(group, from)
  if (!assigned.includes(undefined)) return whyNotInEpoch(assigned as readonly AssignedGroup[], asking)
  const recorded = records.groupAt(group, from)
  if (recorded === undefined || asking.generationId < 0) return undefined
  // A group that has had the other protocol since counts its generations anew.
  const hasChangedProtocol = assigned.some((each) => each !== undefined)
  if (hasChangedProtocol && records.groupsSince(group, from).some((each) => isIn(each, asking))) return undefined
  const { generation } = recorded
  if (generation > asking.generationId)
    return `it sent generation ${asking.generationId} and the persisted generation is ${generation}`
  const mayBeMember = generation < asking.generationId || isIn(recorded, asking)
  return mayBeMember ? undefined : `it is not in the persisted generation ${generation}`
}

function isIn({ generation, members }: RecordedGroup, asking: Asking): boolean {
  return generation === asking.generationId && members.some(({ memberId }) => memberId === asking.memberId)
}

/** Each of its states counts in which the group may have been when it was asked for something. */
function whyNotInEpoch(groups: readonly AssignedGroup[], { memberId, generationId }: Asking): string | undefined {
  const epochs = groups.flatMap(({ members }) => members.get(memberId)?.epoch ?? [])
  if (epochs.includes(generationId)) return undefined
  const recorded =
    epochs.length === 0 ? 'it is not a persisted member' : `its persisted epoch is ${epochs.join(', then ')}`
  return `it sent epoch ${generationId} and ${recorded}`
}
