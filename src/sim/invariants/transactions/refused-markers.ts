import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { AtReplica, FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { producerOf } from '../../model/transactions/stored-state.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'

type Marker = FactOf<'WriteTxnMarkersRequest'>['body']['markers'][number]
/** When each replica was last loaded or truncated, and last appended a batch of each producer. */
type ChangeTimes = Map<string, number>

export const refusedMarkers = protocolRule<ChangeTimes>('S30 refused markers', {
  statement:
    'A leader fences a marker only if its log has a later epoch of the producer or of the coordinator, or if a marker of version 2 would end the next transaction.',
  source: 'KIP-98; KIP-1228; KAFKA-19999',
  scope: 'node',
  initial: () => new Map(),
  on: {
    BatchAppended(changedUs, { replica, batch: { header } }, { nowUs }) {
      if (header.isTransactional) changedUs.set(`${replica.name}/${header.producerId}`, nowUs)
    },
    LogLoaded: noteRewrite,
    LogTruncated: noteRewrite,
    WriteTxnMarkersResponse: (changedUs, { node, request, body }, model) =>
      checkEach(body.markers, ({ producerId, topics }) => {
        const [marker, another] = request.body.markers.filter((one) => one.producerId === producerId)
        if (marker === undefined || another !== undefined) return undefined
        return checkEach(topics, ({ name: topic, partitions }) =>
          checkEach(partitions, ({ partitionIndex, errorCode: code }) => {
            const name = `${topic}-${partitionIndex}`
            const replica = model.node(node).replicas.get(name)
            const lastUs = Math.max(changedUs.get(name) ?? -1, changedUs.get(`${name}/${producerId}`) ?? -1)
            if (replica === undefined || Math.max(lastUs, replica.createdUs) >= request.atUs) return undefined
            return checkRefusal(replica, marker, code)
          }),
        )
      }),
  },
})

function noteRewrite(changedUs: ChangeTimes, { replica }: AtReplica, { nowUs }: Model): void {
  changedUs.set(replica.name, nowUs)
}

function checkRefusal(replica: Replica, marker: Marker, code: number): Outcome {
  if (code !== errorCode.INVALID_PRODUCER_EPOCH && code !== errorCode.TRANSACTION_COORDINATOR_FENCED) return undefined
  const producer = replica.producers.get(marker.producerId)
  if (producer === undefined || producer.mayBeForgotten) return undefined
  const { last, markers, openTransaction } = producer
  const endsNext = marker.transactionVersion >= 2 && openTransaction !== undefined
  const isFenced =
    code === errorCode.INVALID_PRODUCER_EPOCH
      ? marker.producerEpoch < last.producerEpoch + Number(endsNext)
      : markers.some(({ coordinatorEpoch }) => coordinatorEpoch > marker.coordinatorEpoch)
  if (isFenced) return true
  const refused = `${replica.name} refused a marker of ${producerOf(marker)} with ${errorName(code)}`
  return { message: `${refused}, although its log has nothing later`, partition: replica.name }
}
