/** What partitions need of a node that knows no other: nobody to follow, no controller to ask. */

import type { PartitionsOptions } from '../../../../src/broker/replication/partitions.ts'
import { Peers } from '../../../../src/wire/peers.ts'
import type { World } from '../../../../src/world/world.ts'

export function alone(
  world: World,
): Pick<PartitionsOptions, 'brokerEpoch' | 'askController' | 'peers' | 'peersBeside'> {
  const peers = () => new Peers({ world, clientId: 'test', setupTimeoutMs: 1000 })
  return { brokerEpoch: () => 0, askController: () => undefined, peers: peers(), peersBeside: peers() }
}
