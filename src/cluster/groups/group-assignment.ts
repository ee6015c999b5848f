/** Decides whether the members of a consumer group are ready to read a topic. */

import type { Client } from '../../client/client.ts'
import type { GroupDescription } from '../../client/group/group-admin.ts'
import { checkFields, checkWait } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'
import type { ClusterTopic } from '../cluster-view.ts'
import type { ClientRequests } from '../requests/client-requests.ts'

/** The options of `waitForAssignment`. */
export interface AssignmentOptions {
  /** How many members the group must have. Default: any number. */
  readonly members?: number
  /**
   * Whether each partition must also have been fetched. A consumer that starts at the latest offset misses the records that
   * are written between its assignment and its first fetch. Default true.
   */
  readonly fetching?: boolean
  /** Default 10 000. */
  readonly withinMs?: number
}

/** A member of a consumer group. */
export interface AssignedMember {
  readonly clientId: string
  readonly memberId: string
  /** Its partitions of the topic, in ascending order. */
  readonly partitions: readonly number[]
}

/** @throws {ClusterError} */
export function checkAssignmentWait(group: string, topic: string, options: AssignmentOptions): void {
  if (typeof group !== 'string' || typeof topic !== 'string' || group === '') {
    throw new ClusterError("waitForAssignment needs a group and a topic: waitForAssignment('billing', 'orders')")
  }
  const fields = { members: 'a number', fetching: 'true or false', withinMs: 'a number' } as const
  checkFields(options, 'the options object of waitForAssignment', fields)
  const { members = 1, withinMs = 0 } = options
  checkWait(withinMs)
  if (!Number.isSafeInteger(members) || members < 1) {
    throw new ClusterError(`members must be a whole number of at least 1, not ${members}`)
  }
}

/** Returns the members if the group is ready, and otherwise what is missing. */
export function assignmentOf(
  group: GroupDescription,
  topic: ClusterTopic,
  requests: ClientRequests,
  { members: wanted, fetching = true }: AssignmentOptions,
): readonly AssignedMember[] | string {
  const members = group.members.map(({ clientId, memberId, partitions }) => {
    const own = partitions.filter((each) => each.topic === topic.name).map(({ partition }) => partition)
    return { clientId, memberId, partitions: own.sort((a, b) => a - b) }
  })
  if (members.length === 0) return 'it has no members'
  if (wanted !== undefined && members.length !== wanted)
    return `its number of members is ${members.length}, not ${wanted}`
  if (group.state !== 'Stable') return 'it is rebalancing'
  const assigned = new Set(members.flatMap(({ partitions }) => partitions))
  const unassigned = topic.partitions.find(({ partition }) => !assigned.has(partition))
  if (unassigned !== undefined) return `no member has partition ${unassigned.partition}`
  for (const { clientId, partitions } of fetching ? members : []) {
    const idle = partitions.find((partition) => !requests.hasFetched(clientId, topic.name, partition))
    if (idle !== undefined)
      return `${clientId} has not fetched from partition ${idle}; { fetching: false } does not wait for that`
  }
  return members
}

/** A share group's start offset is chosen during its first fetch. Says which partition has none yet, if any. */
export async function missingStart(client: Client, group: string, topic: ClusterTopic): Promise<string | undefined> {
  const starts = await client.shareGroupOffsets(group)
  if (starts.kind === 'failed') return starts.message
  const started = new Set(starts.value.flatMap((each) => (each.topic === topic.name ? each.partition : [])))
  const missing = topic.partitions.find(({ partition }) => !started.has(partition))
  return missing && `it has no start offset in partition ${missing.partition}`
}
