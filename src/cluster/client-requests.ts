/** Counts the requests that the clients of a test send. Requests of the brokers and of the cluster's own client are not counted. */

import type { InterceptedRequest } from '../broker/handlers/interceptor.ts'
import { apis } from '../protocol/apis.ts'
import type { FetchRequest } from '../protocol/messages/01-fetch.ts'
import type { JoinGroupRequest } from '../protocol/messages/11-join-group.ts'

/** Kafka's name of an API: `Produce`, `Fetch`, `Metadata`, … Only APIs that brokers serve to clients can be scripted. */
export type ApiName = Capitalize<keyof typeof apis & string>

/** The client id of the cluster's own requests. */
export const OWN_CLIENT_ID = 'samsa-cluster'

/** How many requests of each API were received. APIs that were never called are absent. */
export type RequestCounts = Readonly<Partial<Record<ApiName, number>>>

/** Whether a broker sent the request, such as a follower's fetch. */
export function isFromBroker({ api, context, body }: InterceptedRequest): boolean {
  if (api.key === apis.fetch.key) {
    const { replicaId, replicaState } = body as FetchRequest
    return replicaId >= 0 || replicaState.replicaId >= 0
  }
  const isUsedByBrokers = api.key === apis.apiVersions.key || api.key === apis.listOffsets.key
  return isUsedByBrokers && /^node-\d+$/.test(context.clientId ?? '')
}

/** Whether the request comes from the test or its application. */
export function isFromClient(request: InterceptedRequest): boolean {
  return request.context.clientId !== OWN_CLIENT_ID && !isFromBroker(request)
}

export class ClientRequests {
  readonly #counts: Partial<Record<ApiName, number>> = {}
  readonly #joins = new Map<string, number>()

  get counts(): RequestCounts {
    return { ...this.#counts }
  }

  /** How many JoinGroup requests named this group. */
  joinsOf(group: string): number {
    return this.#joins.get(group) ?? 0
  }

  count({ api, body }: InterceptedRequest): void {
    const name = api.name as ApiName
    this.#counts[name] = (this.#counts[name] ?? 0) + 1
    if (api.key !== apis.joinGroup.key) return
    const { groupId } = body as JoinGroupRequest
    this.#joins.set(groupId, this.joinsOf(groupId) + 1)
  }
}
