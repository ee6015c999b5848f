/** Asks a cluster for its id. */

import { askApi } from '../../client/api-call.ts'
import { Client } from '../../client/client.ts'
import type { Outcome } from '../../client/outcomes.ts'
import { apis } from '../../protocol/apis.ts'

/** The id is empty if the cluster has none. */
export function clusterIdOf(client: Client): Promise<Outcome<string>> {
  const services = Client.openServices(client)
  const call = { api: apis.metadata, body: { topics: [], allowAutoTopicCreation: false } }
  const asked = askApi(services, call, ({ clusterId }) => ({ kind: 'ok', value: clusterId ?? '' }))
  return asked.finally(() => services.connections.close())
}
