/** Names the requests that a broker does not support, in terms that users know. */

import { apis } from '../../protocol/apis.ts'
import { handlersOf, type ListenerKind } from '../handlers/table.ts'

const purposes: Readonly<Record<string, readonly number[]>> = {
  'delegation tokens': [38, 39, 40, 41],
  'streams groups': [88, 89],
}

/** Returns a text such as `version 1 of OffsetCommit`, or undefined if the request gets a response. ApiVersions always does. */
export function unservedRequest(listener: ListenerKind, apiKey: number, version: number): string | undefined {
  const api = handlersOf(listener).get(apiKey)?.api
  if (api === undefined) {
    const elsewhere = handlersOf(listener === 'broker' ? 'controller' : 'broker').get(apiKey)?.api
    return elsewhere === undefined
      ? purposeOfApi(apiKey)
      : `${elsewhere.name} (API ${apiKey}) on a ${listener} listener`
  }
  const { min, max } = api.versions
  if ((version >= min && version <= max) || api === apis.apiVersions) return undefined
  return `version ${version} of ${api.name}`
}

/** Completes a sentence about a client that has sent such a request. */
export function unsupportedClause(request: string): string {
  const advice = request.startsWith('version')
    ? 'which the brokers do not support, like Apache Kafka 4, so they close the connection; upgrade the client, or correct the Kafka version in its settings'
    : 'which samsa does not support, so the brokers close the connection'
  return `has sent a request with ${request}, ${advice}`
}

/** Returns a text such as `streams groups (API 88)`, or only the number for an unknown key. */
function purposeOfApi(apiKey: number): string {
  const purpose = Object.entries(purposes).find(([, keys]) => keys.includes(apiKey))?.[0]
  return purpose === undefined ? `API ${apiKey}` : `${purpose} (API ${apiKey})`
}
