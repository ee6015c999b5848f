/** Lists the groups of a cluster with their offsets. */

import type { Client } from '../../client/client.ts'
import { known } from '../cluster-error.ts'
import { groupOffsets } from './group-offsets.ts'

/** A consumer group or share group, and its committed offsets. */
export interface ClusterGroup {
  readonly name: string
  /** Absent for a consumer group. */
  readonly type?: 'share'
  /** `Stable`, `PreparingRebalance`, `Empty`, … */
  readonly state: string
  /** Client ids of its members. */
  readonly members: readonly string[]
  /**
   * The offset of the next record to process, for each partition that has a committed offset. Offsets of open and aborted
   * transactions do not count. For a share group, it is the first record that is neither acknowledged nor archived.
   */
  readonly committed: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[]
}

/** Returns the groups sorted by name. @throws {ClusterError} if a coordinator cannot be reached */
export async function clusterGroups(client: Client): Promise<readonly ClusterGroup[]> {
  return Promise.all(
    known(await client.groups()).map(async (group) => {
      const { groupId: name, type } = group
      const { state, members } = known(await client.describeGroup(name))
      const committed = known(await groupOffsets(client, group))
      return { name, state, members: members.map(({ clientId }) => clientId), committed, ...(type && { type }) }
    }),
  )
}
