/** The versions that both brokers serve. samsa has those of Kafka 4.4, and its twin is Kafka 4.2. */

import { type Api, apis } from '../../src/protocol/apis.ts'

/** Kafka 4.2 lacks the newest version of each. */
export const extendedApis: readonly Api[] = [
  apis.apiVersions,
  apis.txnOffsetCommit,
  apis.describeLogDirs,
  apis.deleteGroups,
  apis.brokerHeartbeat,
  apis.unregisterController,
]

/** The range is empty for an API that Kafka 4.2 does not have. */
export function comparedVersions(api: Api): Api['versions'] {
  const { min, max } = api.versions
  return { min, max: extendedApis.includes(api) ? max - 1 : max }
}
