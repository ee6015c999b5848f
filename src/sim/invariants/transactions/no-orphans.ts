import { describeState, producerOf } from '../../model/transactions/stored-state.ts'
import { protocolRule } from '../invariant.ts'

export const noOrphans = protocolRule('S14 no orphaned transactions', {
  statement:
    'Transactional records are appended only in the epoch of their transaction, after its coordinator has committed that it has their partition, and before its marker. So every open transaction of a partition gets a marker.',
  source: 'KIP-890; KAFKA-14402',
  on: {
    TransactionalBatchCommitted(_, { log, batch: { header }, placement }, { lateRequests }) {
      const { transactionalId, transaction, marker, state, isUnverified } = placement
      if (marker !== undefined) return undefined
      if (transaction !== undefined) return true
      // Nothing else protects a producer of the old protocol. `S12 late requests` reports that.
      if (isUnverified && lateRequests.usesOldProtocol(header)) return undefined
      const { baseOffset: offset } = header
      const records = `${log.name} has records of ${producerOf(header)} at offset ${offset} that no marker will end`
      return { message: `${records}: ${transactionalId} was ${describeState(state)} when they were appended`, offset }
    },
  },
})
