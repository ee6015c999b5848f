/** Asks a cluster for its id. */

import { callApi } from '../../client/api-call.ts'
import { Client } from '../../client/client.ts'
import type { Outcome } from '../../client/outcomes.ts'
import { apis } from '../../protocol/apis.ts'

/** The id is empty if the cluster has none. */
export function clusterIdOf(client: Client): Promise<Outcome<string>> {
  const services = Client.openServices(client)
  const call = {
    api: apis.metadata,
    body: { topics: [], allowAutoTopicCreation: false },
    pickNode: () => services.connections.pickNode(),
    isFinal: () => true,
    timeoutMs: services.settings.defaultApiTimeoutMs,
  }
  return new Promise<Outcome<string>>((resolve) =>
    callApi(services, call, (failure, response) =>
      resolve(response === undefined ? failure! : { kind: 'ok', value: response.clusterId ?? '' }),
    ),
  ).finally(() => services.connections.close())
}
