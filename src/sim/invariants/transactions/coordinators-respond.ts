import type { TracedRequest } from '../../../broker/observe/events.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { EndTxnRequest } from '../../../protocol/messages/26-end-txn.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import type { Term } from '../../model/transactions/term.ts'
import { checkEach, innerCheck } from '../invariant.ts'
import { Waits } from '../progress/waits.ts'
import { COMMIT_TIMEOUT_US } from './availability.ts'

/** InitProducerId is left out, because it may wait for the controller. */
const apisByKey: ReadonlyMap<number, Api> = new Map(
  [apis.addPartitionsToTxn, apis.addOffsetsToTxn, apis.endTxn, apis.describeTransactions, apis.listTransactions].map(
    (api) => [api.key, api],
  ),
)

/** A broker gives up its request for producer ids after this time. */
const ALLOCATION_TIMEOUT_US = 30_000_000

/** More than any state of a simulation needs. */
const BATCH_BYTES_AMPLE = 1000

interface Pending {
  readonly name: string
  readonly ordinal: number
  /** The producer epoch of an EndTxn, or −1. */
  readonly endedEpoch: number
}

interface State {
  readonly waits: Waits
  /** The requests that the broker has started and not answered. */
  readonly pending: Map<TracedRequest, Pending>
  started: number
}

export const coordinatorsRespond = innerCheck<State>('L2 transaction coordinators respond', {
  statement:
    'A transaction coordinator responds soon if none of its records waits to be committed, and otherwise after the commit timeout at the latest. It refuses to write only if its partition or its disk cannot take the record.',
  source: 'KIP-98',
  scope: 'node',
  initial: () => ({ waits: new Waits(), pending: new Map(), started: 0 }),
  on: {
    BrokerStarting: ({ pending }) => pending.clear(),
    RequestStarted(state, { api, clientId, request }) {
      if (request === undefined || !apisByKey.has(api)) return
      const endedEpoch = api === apis.endTxn.key ? (request.body as EndTxnRequest).producerEpoch : -1
      state.pending.set(request, {
        name: `${apisByKey.get(api)!.name} of ${clientId}`,
        ordinal: state.started++,
        endedEpoch,
      })
    },
    RequestAnswered: ({ pending }, { request }) => (request !== undefined && pending.delete(request)) || undefined,
    NodeTick({ waits, pending }, fact, model) {
      const node = model.node(fact.node)
      return checkEach(pending.values(), ({ name, ordinal, endedEpoch }) => {
        if (model.transactionCoordinators.mayAwaitProducerIds(node, endedEpoch)) {
          const boundUs = ALLOCATION_TIMEOUT_US + COMMIT_TIMEOUT_US + 2 * node.slackUs
          return waits.measure(model, node, `${ordinal}/ids`) <= boundUs || `${name} still waits for producer ids`
        }
        const ends = termsAt(model, node).map(({ replica }) =>
          replica.highWatermark < replica.endOffset ? -1 : replica.endOffset,
        )
        const idleUs = ends.includes(-1) ? 0 : waits.measure(model, node, `${ordinal}/${ends}`)
        if (idleUs > node.slackUs) return `${name} has no response, although everything is committed`
        const waitedUs = waits.measure(model, node, `${ordinal}`)
        return waitedUs <= COMMIT_TIMEOUT_US + 2 * node.slackUs || `${name} has no response after the commit timeout`
      })
    },
    CoordinatorWrote(_, { node, partition, error }, model) {
      if (error === errorCode.NONE) return undefined
      const term = termsAt(model, model.node(node)).find(({ replica }) => replica.name === partition)
      if (term === undefined || mayRefuse(model, term, error)) return undefined
      return { message: `a write to ${partition} failed with ${errorName(error)} without a cause`, partition }
    },
  },
})

function termsAt(model: Model, node: Node): readonly Term[] {
  return model.transactionCoordinators.termsSince(Infinity).filter((term) => term.node === node)
}

function mayRefuse({ leaderships }: Model, { node, replica }: Term, error: number): boolean {
  const { recentConfigs } = replica
  if (error === errorCode.UNKNOWN_SERVER_ERROR) {
    return recentConfigs.some(
      ({ maxMessageBytes, segmentBytes }) => Math.min(maxMessageBytes, segmentBytes) < BATCH_BYTES_AMPLE,
    )
  }
  const inSync = leaderships.of(replica)?.isr.length ?? 0
  return (
    node.hadDiskTrouble || !node.isServing || recentConfigs.some(({ minInsyncReplicas }) => inSync < minInsyncReplicas)
  )
}
