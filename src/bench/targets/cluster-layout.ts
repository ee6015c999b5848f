/**
 * Asks one broker for the brokers of its cluster and the leaders of a topic. They decide where the load goes and what
 * is measured.
 */

import { apis } from '../../protocol/apis.ts'
import { ClientConnection } from '../../wire/client-connection.ts'
import type { Address } from '../../world/network.ts'
import type { World } from '../../world/world.ts'
import type { TargetAccess } from './target.ts'
import { BENCH_CLIENT_ID } from './target.ts'

/** The brokers by id, and the leaders of a topic's partitions in order, if a topic was given. */
export interface ClusterLayout {
  readonly brokers: readonly Address[]
  readonly leaders: readonly Address[]
}

const TIMEOUT_MS = 10_000

/** Asks the broker at this address. Rejects if it does not respond, or if a partition has no leader. */
export function clusterLayout(
  world: World,
  { address, security = {}, clientId = BENCH_CLIENT_ID }: TargetAccess,
  topic?: string,
): Promise<ClusterLayout> {
  return new Promise((resolve, reject) => {
    const handler = {
      closed: reject,
      ready: (connection: ClientConnection) => {
        const topics = topic === undefined ? [] : [{ name: topic }]
        const version = connection.versionFor(apis.metadata) ?? apis.metadata.versions.min
        connection.request(
          apis.metadata,
          version,
          { topics, allowAutoTopicCreation: false },
          (error, response) => {
            if (response === undefined) return reject(error)
            const places = new Map(response.brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }]))
            const partitions = [...(response.topics[0]?.partitions ?? [])]
            partitions.sort((a, b) => a.partitionIndex - b.partitionIndex)
            const leaders = partitions.map(({ leaderId }) => places.get(leaderId))
            if (leaders.includes(undefined)) reject(new Error(`a partition of ${topic} has no leader`))
            else resolve({ brokers: [...places.values()], leaders: leaders as Address[] })
            connection.close()
          },
          { timeoutMs: TIMEOUT_MS },
        )
      },
    }
    new ClientConnection(handler, {
      network: world.network,
      clock: world.clock,
      saslWorld: world,
      address,
      security,
      clientId,
    })
  })
}
