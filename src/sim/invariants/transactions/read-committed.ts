import { type BatchHeader, batchBytes, isTransactionalBatch, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'

export const readCommitted = guarantee('S13 read committed', {
  statement:
    'A read_committed consumer receives no records of an undecided transaction. A response lists the aborted transactions among its records, and no committed one.',
  source: 'KIP-98',
  scope: 'node',
  on: {
    Fetched(_, fact, model) {
      const { records, aborted } = fact
      if (aborted === undefined) return undefined
      const headers: BatchHeader[] = []
      for (let at = 0; at < records.length; at += batchBytes(records, at)) {
        if (isTransactionalBatch(records, at)) headers.push(readBatchHeader(records, at))
      }
      return checkEach(headers, (header) =>
        header.isControl || header.recordCount === 0 ? undefined : checkBatch(fact, header, model),
      )
    },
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
  const isListed = aborted.some(
    (one) => one.producerId === producerId && one.firstOffset > previousEnd && one.firstOffset <= lastOffset,
  )
  if (isListed === logged.isAborted) return true
  const listed = isListed ? 'lists its committed transaction as aborted' : 'does not list its aborted transaction'
  return { message: `${received} in a response that ${listed}`, offset, about: 'aborted' }
}
