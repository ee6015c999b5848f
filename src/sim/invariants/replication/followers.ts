/** What the invariants of replication share about a leader's followers. */

import { without } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import type { FollowerFetch, Leadership } from '../../model/partitions/facts.ts'

export function lagUsOf({ node }: Replica): number {
  return node.setting('replica.lag.time.max.ms') * 1000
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
