/** Lists the consumer groups of a cluster with their offsets. */

import type { Client } from '../../client/client.ts'
import { known } from '../cluster-error.ts'

/** A consumer group and its committed offsets. */
export interface ClusterGroup {
  readonly name: string
  /** `Stable`, `PreparingRebalance`, `Empty`, … */
  readonly state: string
  /** Client ids of its members. */
  readonly members: readonly string[]
  /**
   * The offset of the next record to process, for each partition that has a committed offset. Offsets of open and aborted
   * transactions do not count.
   */
  readonly committed: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[]
}

/** Returns the groups sorted by name. @throws {ClusterError} if a coordinator cannot be reached */
export async function clusterGroups(client: Client): Promise<readonly ClusterGroup[]> {
  return Promise.all(
    known(await client.groups()).map(async ({ groupId: name }) => {
      const { state, members } = known(await client.describeGroup(name))
      const committed = known(await client.committedOffsets(name, { requireStable: false }))
      return { name, state, members: members.map(({ clientId }) => clientId), committed }
    }),
  )
}
