import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { protocolRule } from '../invariant.ts'

/** The APIs whose requests a node composes itself. It passes others on for clients, who may send anything. */
const ownRequests: ReadonlySet<Api> = new Set([
  apis.apiVersions,
  apis.fetch,
  apis.vote,
  apis.beginQuorumEpoch,
  apis.endQuorumEpoch,
  apis.fetchSnapshot,
  apis.alterPartition,
  apis.envelope,
  apis.brokerRegistration,
  apis.brokerHeartbeat,
  apis.allocateProducerIds,
  apis.controllerRegistration,
  apis.assignReplicasToDirs,
  apis.writeTxnMarkers,
])

/** No fault can cause these errors between nodes of one version and one configuration. Retries would hide them. */
const misunderstandings: ReadonlyMap<unknown, string> = new Map(
  (
    [
      'UNKNOWN_SERVER_ERROR',
      'UNSUPPORTED_VERSION',
      'INVALID_REQUEST',
      'INVALID_REGISTRATION',
      'INCONSISTENT_CLUSTER_ID',
      'INCONSISTENT_VOTER_SET',
      'INVALID_VOTER_KEY',
      'POSITION_OUT_OF_RANGE',
    ] as const
  ).map((name) => [errorCode[name], name]),
)

export const peersAreUnderstood = protocolRule('S24 peers are understood', {
  statement: 'A node never refuses a request of another node of its cluster as invalid, unsupported or foreign.',
  source: 'Kafka protocol guide; KIP-595; KIP-631',
  on: {
    Response(_, { node, request, isFromClient, body }) {
      if (isFromClient || !ownRequests.has(request.api)) return undefined
      const error = misunderstandingIn(body)
      return (
        error === undefined || `node ${node} refuses the ${request.api.name} of node ${request.client} with ${error}`
      )
    },
  },
})

/** Searches the top level of a response, and its topics and partitions. */
function misunderstandingIn(part: unknown): string | undefined {
  const { errorCode: code, markers, topics, responses, partitions } = part as ResponsePart
  let found = misunderstandings.get(code)
  for (const inner of markers ?? topics ?? responses ?? partitions ?? []) found ??= misunderstandingIn(inner)
  return found
}

interface ResponsePart {
  readonly errorCode?: number
  readonly markers?: readonly unknown[]
  readonly topics?: readonly unknown[]
  readonly responses?: readonly unknown[]
  readonly partitions?: readonly unknown[]
}
