import { errorCode } from '../../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { producerOf } from '../../model/transactions/stored-state.ts'
import { protocolRule } from '../invariant.ts'

/** A leader verifies this many epochs of a producer at a time, and may forget further ones. */
const EPOCHS_MAX = 4

/** Only a failed verification causes these for a producer that the leader does not know. */
const unverifiedCodes: readonly number[] = [
  errorCode.INVALID_TXN_STATE,
  errorCode.TRANSACTION_ABORTABLE,
  errorCode.CONCURRENT_TRANSACTIONS,
]

/** What a producer has sent to one partition in one epoch. */
interface Attempts {
  usesOldProtocol: boolean
  /** The last batch whose verification failed, with the replica's count of rewrites at that time. */
  refused?: { readonly replica: Replica; readonly rewrites: number; readonly sequence: number; readonly sentUs: number }
}

/** The state has the attempts by partition and producer id, and then by epoch. */
export const firstBatches = protocolRule('S10 transactions begin with their first batch', {
  statement:
    'A leader that does not know a transactional producer accepts no batch that overtakes one whose verification has failed. In version 2 of the protocol, it accepts only sequence 0.',
  source: 'KIP-360; KIP-890; KAFKA-14920',
  initial: () => new Map<string, Map<number, Attempts>>(),
  on: {
    TransactionalWriteSent(sent, { write: { partition, producerId, producerEpoch, isVersion2 } }) {
      const epochs = sent.get(`${partition}/${producerId}`) ?? new Map<number, Attempts>()
      const attempts = epochs.get(producerEpoch) ?? { usesOldProtocol: false }
      attempts.usesOldProtocol ||= !isVersion2
      sent.set(`${partition}/${producerId}`, epochs.set(producerEpoch, attempts))
    },
    Produced(sent, { replica, request, errorCode: code, sent: batch }) {
      if (!unverifiedCodes.includes(code) || batch.length < BATCH_HEADER_BYTES) return
      const { producerId, producerEpoch, baseSequence: sequence } = readBatchHeader(batch, 0)
      const attempts = sent.get(`${replica.name}/${producerId}`)?.get(producerEpoch)
      if (attempts) attempts.refused = { replica, rewrites: replica.rewrites, sequence, sentUs: request.atUs }
    },
    BatchAppended(sent, { replica, batch: { header } }, { nowUs }) {
      const { producerId, producerEpoch, baseSequence, baseOffset: offset, isTransactional } = header
      if (!isTransactional || baseSequence < 0 || replica.role !== 'leader' || replica.producers.has(producerId)) return
      const epochs = sent.get(`${replica.name}/${producerId}`)
      const attempts = epochs?.get(producerEpoch)
      if (epochs === undefined || attempts === undefined) return
      const accepted = `${replica.name} accepted sequence ${baseSequence} as the first of ${producerOf(header)}`
      if (baseSequence > 0 && !attempts.usesOldProtocol) return { message: `${accepted}, which uses version 2`, offset }
      const { refused } = attempts
      if (refused === undefined || baseSequence <= refused.sequence) return true
      if (epochs.size > EPOCHS_MAX || !mustRemember(replica, refused, nowUs)) return
      return { message: `${accepted}, although it had refused sequence ${refused.sequence}`, offset }
    },
  },
})

/** Verifications are kept in memory, and expire like producers. Half of that time allows for a clock that drifts. */
function mustRemember(replica: Replica, refused: NonNullable<Attempts['refused']>, nowUs: number): boolean {
  const { node, rewrites, leaderEpochSinceUs } = replica
  const { sentUs } = refused
  if (refused.replica !== replica || refused.rewrites !== rewrites || leaderEpochSinceUs >= sentUs) return false
  return node.quietSinceUs(['clock']) < sentUs && nowUs - sentUs < node.setting('producer.id.expiration.ms') * 500
}
