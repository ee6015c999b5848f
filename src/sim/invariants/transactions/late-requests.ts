import { producerOf } from '../../model/transactions/stored-state.ts'
import { guarantee } from '../invariant.ts'

const effects = {
  EndTxn: 'a late EndTxn of an earlier transaction has ended the current one',
  WriteTxnMarkers: 'a repeated marker of an earlier transaction has ended a part of the current one',
  Produce: 'a late Produce was appended outside its transaction',
  TxnOffsetCommit: 'a late TxnOffsetCommit was appended outside its transaction',
} as const

export const lateRequests = guarantee('S12 late requests', {
  statement:
    'A late request does not end or join a later transaction. The old protocol cannot prevent that, so for its producers this is required only by plans with strictTransactions.',
  source: 'KAFKA-17754; KIP-890',
  on: {
    TransactionalBatchCommitted: (_, { batch }, model) =>
      (model.lateRequests.isStrict && model.lateRequests.usesOldProtocol(batch.header)) || undefined,
    TransactionTorn(_, fact, model) {
      if (!model.lateRequests.isStrict) return undefined
      const { transactionalId, cause, partition } = fact
      const message = `${effects[cause]}: ${transactionalId}, ${producerOf(fact)}, with records in ${partition}`
      return { message, partition, about: cause }
    },
  },
})
