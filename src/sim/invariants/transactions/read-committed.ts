import type { BatchHeader } from '../../../protocol/record-batch.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { checkEach, guarantee, innerCheck, type Outcome } from '../invariant.ts'
import { headersIn } from '../responses/log-queries.ts'

export const readCommitted = guarantee('S13 read committed', {
  statement:
    'A read_committed consumer receives no records of an undecided transaction. A response lists the aborted transactions among its records, and no committed one.',
  source: 'KIP-98',
  scope: 'node',
  Fetched(_, fact, model) {
    if (fact.aborted === undefined) return undefined
    const headers = headersIn(fact.records).filter((one) => one.isTransactional && !one.isControl && one.recordCount)
    return checkEach(headers, (header) => checkBatch(fact, header, model))
  },
})

/** A consumer skips a producer's batches from a listed first offset up to the producer's next marker. */
function checkBatch({ replica, aborted = [] }: FactOf<'Fetched'>, header: BatchHeader, model: Model): Outcome {
  const { producerId, baseOffset: offset, lastOffset } = header
  const { transactions = [], markers = [] } = replica.producers.get(producerId) ?? {}
  const logged = transactions.findLast(({ firstOffset }) => firstOffset <= offset)
  if (logged === undefined) return undefined
  const received = `a read_committed consumer of ${replica.name} received offset ${offset} of producer ${producerId}`
  if (logged.markerOffset === Infinity) {
    // A truncation may have removed the marker since the records were read.
    const isDecided = model.transactions.placementOf(replica.log, header)?.transaction?.decision !== undefined
    return isDecided ? undefined : { message: `${received}, whose transaction is open`, offset, about: 'open' }
  }
  const previousEnd = markers.findLast((marker) => marker.header.baseOffset < offset)?.header.baseOffset ?? -1
  const listedFrom = aborted.flatMap((one) => (one.producerId === producerId ? one.firstOffset : []))
  const isListed = listedFrom.some((first) => first > previousEnd && first <= lastOffset)
  if (isListed === logged.isAborted) return true
  const listed = isListed ? 'lists its committed transaction as aborted' : 'does not list its aborted transaction'
  return { message: `${received} in a response that ${listed}`, offset, about: 'aborted' }
}

export const truncatedTransactions = innerCheck('S14 open transactions follow the log', {
  statement:
    'After a truncation, a replica has exactly the open transactions of its remaining batches. A transaction whose marker is removed is open again.',
  source: 'KIP-98',
  scope: 'node',
  TransactionsRebuilt(_, { replica, openProducerIds }) {
    // The model keeps the batches that retention and compaction have removed.
    const intactFrom = Math.max(replica.startOffset, replica.log?.cleanedEnd ?? 0)
    return checkEach(replica.producers, ([producerId, { openTransaction, transactions }]) => {
      const last = transactions.at(-1)
      if (last !== undefined && last.firstOffset < intactFrom) return undefined
      if (openProducerIds.includes(producerId) === (openTransaction !== undefined)) return true
      const [believed, actual] = openTransaction === undefined ? ['an', 'none'] : ['no', 'one']
      return `after its truncation, ${replica.name} has ${believed} open transaction of producer ${producerId}, but its batches have ${actual}`
    })
  },
})
