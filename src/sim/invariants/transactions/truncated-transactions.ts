import { checkEach, innerCheck } from '../invariant.ts'

export const truncatedTransactions = innerCheck('S14 open transactions follow the log', {
  statement:
    'After a truncation, a replica has exactly the open transactions of its remaining batches. A transaction whose marker is removed is open again.',
  source: 'KIP-98',
  scope: 'node',
  on: {
    TransactionsRebuilt(_, { replica, openProducerIds }, { isDamaged }) {
      // The model keeps the batches that retention and compaction have removed.
      if (isDamaged || replica.mayBeCompacted) return undefined
      return checkEach(replica.producers, ([producerId, { openTransaction, transactions }]) => {
        const last = transactions.at(-1)
        if (last !== undefined && last.firstOffset < replica.startOffset) return undefined
        if (openProducerIds.includes(producerId) === (openTransaction !== undefined)) return true
        const [believed, actual] = openTransaction === undefined ? ['an', 'none'] : ['no', 'one']
        const message = `after its truncation, ${replica.name} has ${believed} open transaction of producer ${producerId}, but its batches have ${actual}`
        return { message, partition: replica.name }
      })
    },
  },
})
