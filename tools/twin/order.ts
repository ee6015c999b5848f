/**
 * The order of the lists in a response, which `normalise.ts` sorts. Entries with an error are left out, because Kafka moves them to
 * either end, depending on the check that failed.
 */

import { errorCode } from '../../src/protocol/errors.ts'
import { CONTROLLER_ID } from './cluster/nodes.ts'
import { codesOf } from './error-codes.ts'
import { isOurs, NAMES, normalised } from './normalise.ts'
import type { ApiName, DrawnRequest, Known } from './request.ts'

/** Kafka takes all lists of these responses from hash tables, or shuffles them. */
const UNORDERED_APIS: readonly ApiName[] = [
  ...([
    'produce',
    'metadata',
    'apiVersions',
    'deleteTopics',
    'deleteRecords',
    'describeCluster',
    'describeLogDirs',
  ] as const),
  ...(['alterReplicaLogDirs', 'listGroups', 'listTransactions', 'listConfigResources', 'describeAcls'] as const),
  ...(['addPartitionsToTxn', 'writeTxnMarkers', 'describeQuorum', 'updateFeatures', 'listOffsets'] as const),
]
/** Likewise these lists, in any response. */
const UNORDERED_FIELDS = ['configs', 'activeProducers', 'matchingAcls', 'abortedTransactions', 'nodeEndpoints']
/** Clients match the results of these with their request by position. */
const POSITIONAL_APIS: readonly ApiName[] = ['createAcls', 'deleteAcls']

/** The names of the entries, in their order. Undefined if Kafka keeps no order. */
export function orderOf({ api, body, to }: DrawnRequest, response: unknown, known: Known): string | undefined {
  if (POSITIONAL_APIS.includes(api))
    return JSON.stringify(response)
      .match(/"errorCode":\d+/g)
      ?.join()
  const asksForAll = /"(topics|topicPartitions)":null/.test(JSON.stringify(body))
  // A broker puts the controller's results into the order of the request.
  const isOfController = /alterConfigs/i.test(api) && to === CONTROLLER_ID
  if (UNORDERED_APIS.includes(api) || asksForAll || isOfController) return undefined
  return entriesIn(response as object, known).join(', ')
}

function entriesIn(parent: object, known: Known): string[] {
  // The partitions of a transaction are a set.
  if ('transactionState' in parent) return []
  return Object.entries(parent)
    .flatMap(([field, list]) => (Array.isArray(list) && !UNORDERED_FIELDS.includes(field) ? list : []))
    .filter((entry) => typeof entry === 'object' && isOurs(known)(entry))
    .filter((entry) => codesOf({ answer: entry }).includes(String(errorCode.NONE)))
    .flatMap((entry) => {
      const fields = [...NAMES, 'partition', 'partitionId'].filter((field) => field in entry)
      const name = fields.map((field) => normalised(entry[field], known, field)).join('/')
      const inner = entriesIn(entry, known)
      return inner.length === 0 ? [name] : inner.map((each) => `${name} ${each}`)
    })
}
