/**
 * Asks one broker for the brokers of its cluster and the leaders of a topic. They decide where the load goes and what
 * is measured.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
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
export async function clusterLayout(world: World, access: TargetAccess, topic?: string): Promise<ClusterLayout> {
  const topics = topic === undefined ? [] : [{ name: topic }]
  const response = await askBroker(world, access, apis.metadata, { topics, allowAutoTopicCreation: false })
  const places = new Map(response.brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }]))
  const partitions = (response.topics[0]?.partitions ?? []).toSorted((a, b) => a.partitionIndex - b.partitionIndex)
  const leaders = partitions.map(({ leaderId }) => places.get(leaderId))
  if (leaders.includes(undefined)) throw new Error(`a partition of ${topic} has no leader`)
  return { brokers: [...places.values()], leaders: leaders as Address[] }
}

/** Sends one request on a connection of its own. Rejects if there is no response. */
export function askBroker<Request extends Message, Response extends Message>(
  world: World,
  { address, security = {}, clientId = BENCH_CLIENT_ID }: TargetAccess,
  api: Api<Request, Response>,
  body: Encodable<Request>,
): Promise<Decoded<Response>> {
  return new Promise((resolve, reject) => {
    const handler = {
      closed: reject,
      ready: (connection: ClientConnection) => {
        connection.request(
          api,
          connection.versionFor(api) ?? api.versions.min,
          body,
          (error, response) => {
            if (response === undefined) reject(error)
            else resolve(response)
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
