import { readEndTxnMarker } from '../../../protocol/control-records.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import type { AddCommand } from '../../model/transactions/commands.ts'
import { isPreparing, producerOf } from '../../model/transactions/stored-state.ts'
import { innerCheck } from '../invariant.ts'
import { replicaCount } from '../replication/high-watermark.ts'
import { commandOf } from './refused-writes.ts'

/** A leader retries for at most the timeout of its request to the coordinator. */
const RETRY_MS_MAX = 30_000

interface State {
  /** The metadata that each node has, and since when. */
  readonly images: Map<number, { readonly state: PastState; readonly sinceUs: number }>
  /** The highest coordinator epoch in a marker of each producer. */
  readonly coordinatorEpochs: Map<number, number>
}

/** A producer retries these errors, so a leader that returned them without a cause would only be slow. */
export const postponedWrites = innerCheck<State>('S30 transactional produces are postponed for a cause', {
  statement:
    'A leader that is also the coordinator makes a transactional producer retry only if replicas are missing or the transactional id is in transition. Any leader waits for add.partitions.to.txn.retry.backoff.max.ms before it returns CONCURRENT_TRANSACTIONS.',
  source: 'KIP-890',
  initial: () => ({ images: new Map(), coordinatorEpochs: new Map() }),
  on: {
    ImageApplied({ images }, { node, endOffset }, { metadataHistory, nowUs }) {
      const state = metadataHistory.at(endOffset)
      if (images.get(node)?.state !== state) images.set(node, { state, sinceUs: nowUs })
    },
    BatchAppended({ coordinatorEpochs }, { batch: { header, bytes } }) {
      const marker = header.isControl && header.producerId >= 0 ? readEndTxnMarker(bytes, 0) : undefined
      if (marker === undefined) return
      const known = coordinatorEpochs.get(header.producerId) ?? -1
      coordinatorEpochs.set(header.producerId, Math.max(known, marker.coordinatorEpoch))
    },
    Produced({ images, coordinatorEpochs }, fact, model) {
      const { replica, request, errorCode: code } = fact
      if (code !== errorCode.NOT_ENOUGH_REPLICAS && code !== errorCode.CONCURRENT_TRANSACTIONS) return undefined
      const [command, { node }, { atUs }] = [commandOf(fact), replica, request]
      const image = images.get(node.id)
      if (command === undefined || image === undefined || image.sinceUs >= atUs || !node.isServing) return undefined
      const postponed = `Produce of ${producerOf(command)} to ${replica.name} failed with ${errorName(code)}`
      const retryMs = Math.min(node.setting('add.partitions.to.txn.retry.backoff.max.ms'), RETRY_MS_MAX)
      if (code === errorCode.CONCURRENT_TRANSACTIONS && !node.mayHaveWaited(atUs, retryMs * 1000)) {
        return `${postponed}, before ${node.name} had retried for ${retryMs} ms`
      }
      if (mayLackReplicas(model, replica, atUs)) return true
      const epoch = idleCoordinatorEpoch(model, node, command, { state: image.state, sinceUs: atUs })
      if (epoch === undefined || epoch < (coordinatorEpochs.get(command.producerId) ?? -1)) return true
      return `${postponed}, although ${node.name} coordinates ${command.transactionalId} and nothing is pending for it`
    },
  },
})

function mayLackReplicas(model: Model, replica: Replica, sinceUs: number): boolean {
  const leadership = model.leaderships.of(replica)
  if (leadership === undefined || leadership.adoptedUs >= sinceUs) return true
  const minimum = Math.max(...replica.recentConfigs.map(({ minInsyncReplicas }) => minInsyncReplicas))
  return leadership.isr.length < Math.min(minimum, replicaCount(model, replica, leadership) ?? Infinity)
}

/** The coordinator epoch in the node's metadata, if the node has been able to decide about the id at once since `sinceUs`. */
function idleCoordinatorEpoch(
  { transactionCoordinators }: Model,
  node: Node,
  { transactionalId: id }: AddCommand,
  { state, sinceUs }: { readonly state: PastState; readonly sinceUs: number },
): number | undefined {
  const term = transactionCoordinators.termsOf(id, Infinity).find((each) => each.node === node)
  if (term === undefined || term.readyUs >= sinceUs || term.refusedUs >= sinceUs) return undefined
  const [version, ...later] = term.versionsSince(id, sinceUs)
  const stored = version?.record?.state
  if (later.length > 0 || (stored !== undefined && isPreparing(stored))) return undefined
  const partition = state.partitions.get(term.replica.log?.key ?? '')
  return partition?.leader === node.id ? partition.leaderEpoch : undefined
}
