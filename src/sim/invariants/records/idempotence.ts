import { errorCode, errorName } from '../../../protocol/errors.ts'
import { type BatchHeader, isSequenceRewound, nextSequence, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { lastSequenceOf } from '../../model/nodes/producers.ts'
import { guarantee } from '../invariant.ts'

/** The number of batches of each producer that a broker must recognise. */
const REMEMBERED = 5

export const idempotence = guarantee('S10 idempotence', {
  statement:
    "A producer's sequence numbers in a partition have no gap and no repetition. A retry of one of its last five batches is recognised, also after a restart.",
  source: 'KIP-98; KAFKA-5494',
  scope: 'node',
  on: {
    BatchAppended(_, { replica, batch: { header } }) {
      const { producerId, baseSequence, baseOffset: offset } = header
      // Markers and transactional offset commits have no sequence.
      const last = baseSequence < 0 ? undefined : knownBatches(replica, header).at(-1)
      if (last === undefined) return
      const expected = nextSequence(lastSequenceOf(last), 1)
      if (baseSequence === expected) return true
      // A follower copies gaps that compaction left, and what a leader accepted from a producer that it did not know.
      const isReleased = replica.mayBeCompacted || last.lastOffset < (replica.log?.startOffset ?? 0)
      if (replica.role === 'follower' && isReleased) return
      return {
        message: `${replica.name} accepted sequence ${baseSequence} of producer ${producerId}; expected ${expected}`,
        offset,
      }
    },
    Produced(_, { replica, errorCode: code, sent }) {
      if (code !== errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && code !== errorCode.DUPLICATE_SEQUENCE_NUMBER) return
      const retry = readBatchHeader(sent, 0)
      const offset = knownBatches(replica, retry).findLast(
        ({ baseSequence, recordCount }) => baseSequence === retry.baseSequence && recordCount === retry.recordCount,
      )?.baseOffset
      if (offset === undefined) return true
      const message = `a retry of the batch at offset ${offset} of ${replica.name} failed with ${errorName(code)} instead of returning that offset`
      return { message, offset }
    },
  },
})

/** The last batches of the producer in this epoch, back to where its sequence last started again. */
function knownBatches({ producers }: Replica, { producerId, producerEpoch }: BatchHeader): readonly BatchHeader[] {
  const producer = producers.get(producerId)
  if (producer === undefined || producer.mayBeForgotten || producer.last.producerEpoch !== producerEpoch) return []
  const recent = producer.headers.slice(-REMEMBERED).filter(({ lastOffset }) => lastOffset >= producer.expiredEnd)
  const isBeforeRestart = (one: BatchHeader, at: number): boolean =>
    one.producerEpoch !== producerEpoch ||
    (at + 1 < recent.length && isSequenceRewound(lastSequenceOf(one), recent[at + 1]!.baseSequence))
  return recent.slice(recent.findLastIndex(isBeforeRestart) + 1)
}
