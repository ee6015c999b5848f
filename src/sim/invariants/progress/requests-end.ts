import type { TracedRequest } from '../../../broker/observe/events.ts'
import { apiByKey, apis } from '../../../protocol/apis.ts'
import type { DeleteRecordsRequest } from '../../../protocol/messages/21-delete-records.ts'
import { checkEach, innerCheck } from '../invariant.ts'
import { Waits } from './waits.ts'

interface Pending {
  readonly name: string
  readonly ordinal: number
  /** How long it may wait for other replicas. */
  readonly allowedUs: number
}

interface State {
  readonly waits: Waits
  readonly pending: Map<TracedRequest, Pending>
  started: number
}

/** These wait for no other node. Other invariants follow the requests to coordinators and controllers, and those for records. */
const localApis: ReadonlySet<number> = new Set(
  [
    ...[apis.apiVersions, apis.metadata, apis.findCoordinator, apis.describeCluster, apis.describeTopicPartitions],
    ...[
      apis.listOffsets,
      apis.offsetForLeaderEpoch,
      apis.describeProducers,
      apis.describeLogDirs,
      apis.alterReplicaLogDirs,
    ],
    ...[apis.describeConfigs, apis.listConfigResources, apis.describeAcls, apis.describeClientQuotas],
    ...[apis.describeUserScramCredentials, apis.listTransactions, apis.describeTransactions],
  ].map(({ key }) => key),
)

/** Clients retry or give up these requests, and workloads rarely depend on them, so nothing else would show a lost response. */
export const requestsEnd = innerCheck<State>('L2 local requests end', {
  statement:
    'A node responds to a request that only reads its state once it has read the disk, and to DeleteRecords within its timeout.',
  source: 'KIP-79; KIP-107',
  scope: 'node',
  initial: () => ({ waits: new Waits(), pending: new Map(), started: 0 }),
  on: {
    ProcessEnded: ({ pending }) => pending.clear(),
    RequestStarted(state, { node, api, clientId, request }, { controllers }) {
      // Other nodes forward DescribeQuorum.
      const isLocal = api === apis.describeQuorum.key ? controllers.termAt(node) !== undefined : localApis.has(api)
      if (request === undefined || (!isLocal && api !== apis.deleteRecords.key)) return
      const timeoutMs = api === apis.deleteRecords.key ? (request.body as DeleteRecordsRequest).timeoutMs : 0
      const name = `${apiByKey(api)!.name} of ${clientId}`
      state.pending.set(request, { name, ordinal: state.started++, allowedUs: Math.max(timeoutMs, 0) * 1000 })
    },
    RequestAnswered: ({ pending }, { request }) => (request !== undefined && pending.delete(request)) || undefined,
    NodeTick({ waits, pending }, fact, model) {
      const node = model.node(fact.node)
      // A flush waits for as long as the disk is full.
      if (pending.size === 0 || !node.isServing || node.hadFullDisk) return undefined
      return checkEach(pending.values(), ({ name, ordinal, allowedUs }) => {
        const waitedUs = waits.measure(model, node, `${ordinal}`)
        return (
          waitedUs <= allowedUs + 2 * node.slackUs || `${name} has no response after ${Math.round(waitedUs / 1000)} ms`
        )
      })
    },
  },
})
