/** What the invariants of replication share about a leader's followers. */

import { isReportedFull } from '../../model/metadata/cluster-state.ts'
import { without } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import type { FollowerFetch, Leadership } from '../../model/partitions/facts.ts'

const FULL_DISK_LAG_US = 1_000_000

export function lagUsOf({ node }: Replica): number {
  return node.setting('replica.lag.time.max.ms') * 1000
}

/** Whether the metadata that a leader has adopted says that a follower's disk is full. */
export function knowsAsFull({ leaderships, metadataHistory }: Model, leader: Replica, follower: number): boolean {
  const partition = metadataHistory.partitionAt(leader.log?.key ?? '', leaderships.of(leader)?.partitionEpoch ?? -1)
  return partition !== undefined && isReportedFull(partition, follower)
}

/** How long a leader must let this follower lag. */
export function allowedLagUs(model: Model, leader: Replica, follower: number): number {
  return Math.min(lagUsOf(leader), knowsAsFull(model, leader, follower) ? FULL_DISK_LAG_US : Infinity)
}

type Fetch = Pick<FollowerFetch, 'brokerEpoch'>

/** Whether the leader's image shows the follower's broker as active, in the incarnation that has fetched. */
export function isEligible(model: Model, { node }: Replica, follower: number, { brokerEpoch }: Fetch): boolean {
  const image = model.metadataHistory.at(node.imageEnd)
  return image.isActive(follower) && (brokerEpoch === -1 || brokerEpoch === image.brokers.get(follower)?.brokerEpoch)
}

/** The other replica that leads in this one's epoch. */
export function leaderOfEpoch(replica: Replica): Replica | undefined {
  return replica.log?.replicas.find(
    (other) => other !== replica && other.role === 'leader' && other.leaderEpoch === replica.leaderEpoch,
  )
}

/** Every replica that the controller may have in the ISR. */
export function maximalIsr({ isr, proposed }: Leadership): readonly number[] {
  return proposed === undefined ? isr : [...isr, ...without(proposed, isr)]
}

/** A violation by the broker of a replica. */
export function byReplica({ node, name }: Replica, what: string, offset?: number) {
  return { message: `${node.name} ${what}`, partition: name, ...(offset === undefined ? {} : { offset }) }
}
