/** Compares what a restored log knows about producers and transactions with its batches. */

import type { ProducerEntry } from '../../../../broker/log/producers/producer-entry.ts'
import { type Batch, batchAt } from '../../../facts/batch.ts'
import type { RestoredLog } from '../../../faults/backup/log-restorer.ts'
import type { LogState } from '../../../faults/backup/spare-log.ts'
import { lastInEpoch } from '../../../model/nodes/producers.ts'
import { checkEach, type Outcome } from '../../invariant.ts'
import { firstViolation } from '../../responses/codes.ts'
import type { StoredTransactions } from '../transaction-indexes.ts'

export function checkProducers(restored: RestoredLog, batches: readonly Batch[], stored: StoredTransactions): Outcome {
  const { state, original } = restored
  return firstViolation(
    checkAborted(state, stored),
    checkEach(state.producers, (entry) => checkProducer(entry, state.endOffset, stored)),
    checkEach(original.producers, (entry) => checkRemembered(entry, restored, batches)),
  )
}

function checkAborted({ aborted: { from, to, found } }: LogState, { producers }: StoredTransactions): Outcome {
  const due = producers.transactions.filter((one) => one.isAborted && one.firstOffset < to && one.markerOffset >= from)
  const missing = due.find(({ markerOffset }) => from < to && !found.some((one) => one.lastOffset === markerOffset))
  const needless = found.find(({ firstOffset, lastOffset }) => firstOffset >= to || lastOffset < from)
  const wrong = missing?.markerOffset ?? needless?.lastOffset
  return wrong === undefined || `a search of [${from}, ${to}) ${missing ? 'misses' : 'finds'} the abort at ${wrong}`
}

/** A producer snapshot may know more than the batches of a log that is not whole, and less if a producer has expired. */
function checkProducer(entry: ProducerEntry, endOffset: number, { producers, isWhole }: StoredTransactions): Outcome {
  const { producerId, epoch, batches, currentTransactionFirstOffset: openFrom } = entry
  const lastOffset = batches.at(-1)?.lastOffset
  const state = `producer ${producerId} has epoch ${epoch}, the last offset ${lastOffset} and the open transaction ${openFrom}`
  if (!isWhole) return Math.max(lastOffset ?? -1, openFrom) < endOffset || `${state}, beyond the log end`
  const producer = producers.get(producerId)
  const isSame =
    producer?.last.producerEpoch === epoch &&
    (producer.openTransaction?.firstOffset ?? -1) === openFrom &&
    (lastOffset === undefined || lastOffset === lastInEpoch(producer)?.lastOffset)
  return isSame || `${state}, which its batches contradict`
}

/** If no record is lost, the batches that the original remembered for retries must be remembered again, unless they are deleted. */
function checkRemembered(before: ProducerEntry, { state, original }: RestoredLog, batches: readonly Batch[]): Outcome {
  if (state.endOffset < original.endOffset) return undefined
  const now = state.producers.find(({ producerId }) => producerId === before.producerId)
  const isOpen = (entry: ProducerEntry) => entry.currentTransactionFirstOffset >= 0
  return checkEach(before.batches, ({ lastOffset, firstSequence, lastSequence }) => {
    if (batchAt(batches, lastOffset) === undefined) return undefined
    const again = now?.batches.find((batch) => batch.lastOffset === lastOffset)
    const isSame =
      again?.firstSequence === firstSequence && again.lastSequence === lastSequence && now?.epoch === before.epoch
    if (!isSame) return `it has forgotten the batch of producer ${before.producerId} at ${lastOffset}`
    if (isOpen(now) === isOpen(before)) return true
    return `the transaction of producer ${before.producerId} is ${isOpen(now) ? 'open again' : 'no longer open'}`
  })
}
