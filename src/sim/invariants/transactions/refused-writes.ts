import { errorCode, errorName } from '../../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { type AddCommand, VERSION_2_SINCE } from '../../model/transactions/commands.ts'
import { decide } from '../../model/transactions/specification.ts'
import { producerOf } from '../../model/transactions/stored-state.ts'
import { protocolRule } from '../invariant.ts'

/** From this version on, a producer understands TRANSACTION_ABORTABLE. */
const ABORTABLE_SINCE = 11

/** The errors that make a producer give up its transaction. */
const fatalCodes: readonly number[] = [
  errorCode.INVALID_TXN_STATE,
  errorCode.TRANSACTION_ABORTABLE,
  errorCode.INVALID_PRODUCER_EPOCH,
  errorCode.INVALID_PRODUCER_ID_MAPPING,
]

/** The errors that the verification of a transactional batch may add to those of any batch. */
export const verificationCodes: readonly number[] = [
  ...fatalCodes,
  ...[errorCode.CONCURRENT_TRANSACTIONS, errorCode.NOT_ENOUGH_REPLICAS, errorCode.INVALID_REQUEST],
  ...[errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorCode.OPERATION_NOT_ATTEMPTED, errorCode.UNKNOWN_SERVER_ERROR],
]

/** The state has the time at which each replica last appended a marker of each producer, or was truncated. */
export const refusedWrites = protocolRule<Map<string, number>>('S30 transactional produces', {
  statement:
    'A transactional batch fails its verification only if its transaction has ended, lacks its partition, or belongs to another producer or epoch. The error is one that the version of the request knows.',
  source: 'KIP-890',
  scope: 'node',
  initial: () => new Map(),
  on: {
    BatchAppended(markedUs, { replica, batch: { header } }, { nowUs }) {
      if (header.isControl) markedUs.set(`${replica.name}/${header.producerId}`, nowUs)
    },
    LogTruncated: (markedUs, { replica }, { nowUs }) => void markedUs.set(replica.name, nowUs),
    Produced(markedUs, fact, model) {
      const { replica, request, errorCode: code } = fact
      const command = commandOf(fact)
      if (command === undefined) return undefined
      const refused = `Produce v${request.version} of ${producerOf(command)} to ${replica.name} failed with ${errorName(code)}`
      const isUnknown =
        (code === errorCode.TRANSACTION_ABORTABLE && request.version < ABORTABLE_SINCE) ||
        (code === errorCode.CONCURRENT_TRANSACTIONS && command.kind === 'verify')
      if (isUnknown) return `${refused}, which that version does not know`
      if (!fatalCodes.includes(code)) return true
      const changedUs = Math.max(
        markedUs.get(`${replica.name}/${command.producerId}`) ?? -1,
        markedUs.get(replica.name) ?? -1,
      )
      const isFenced = (replica.producers.get(command.producerId)?.last.producerEpoch ?? -1) > command.producerEpoch
      if (changedUs >= request.atUs || isFenced || mayBeRefused(model, command, request.atUs)) return true
      // The leader forgets a verification as it forgets a producer.
      const { node } = replica
      const expirationUs = node.setting('producer.id.expiration.ms') * 1000
      if (node.mayHaveWaited(request.atUs, expirationUs) || node.quietSinceUs(['clock']) >= request.atUs)
        return undefined
      return `${refused}, although every coordinator of ${command.transactionalId} would have accepted it`
    },
  },
})

/** What the leader must ask the coordinator. Undefined unless all batches of the request are of one producer. */
export function commandOf({ replica, request, sent }: FactOf<'Produced'>): AddCommand | undefined {
  const { transactionalId, topicData } = request.body as FactOf<'ProduceRequest'>['body']
  if (transactionalId === null || sent.length < BATCH_HEADER_BYTES) return undefined
  const { producerId, producerEpoch, isTransactional } = readBatchHeader(sent, 0)
  const isOfOther = ({ records }: { readonly records: Uint8Array | null }) =>
    records !== null &&
    records.length >= BATCH_HEADER_BYTES &&
    producerOf(readBatchHeader(records, 0)) !== producerOf({ producerId, producerEpoch })
  if (!isTransactional || topicData.some(({ partitionData }) => partitionData.some(isOfOther))) return undefined
  const kind = request.version >= VERSION_2_SINCE.produce ? 'add' : 'verify'
  return { kind, transactionalId, producerId, producerEpoch, partitions: [replica.name] }
}

/** The leader may have asked a deposed coordinator. */
function mayBeRefused({ transactionCoordinators, isDamaged }: Model, command: AddCommand, sinceUs: number): boolean {
  const { transactionalId: id } = command
  const versions = transactionCoordinators.termsOf(id, sinceUs).flatMap((term) => term.versionsSince(id, sinceUs))
  const codes = versions.map(({ candidates: [state] }) => decide(state, command, 0).code)
  return isDamaged || codes.some((code) => code !== errorCode.NONE && code !== errorCode.CONCURRENT_TRANSACTIONS)
}
