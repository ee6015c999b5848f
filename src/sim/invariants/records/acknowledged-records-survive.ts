import { areSameBytes } from '../../../protocol/bytes.ts'
import { errorCode } from '../../../protocol/errors.ts'
import {
  BATCH_HEADER_BYTES,
  batchProducerId,
  batchRecordCount,
  readBatchHeader,
} from '../../../protocol/record-batch.ts'
import { decompressBatch } from '../../../protocol/record-batch-compression.ts'
import { assignOffsets } from '../../../protocol/record-batch-patch.ts'
import type { CompressionError } from '../../../world/codecs.ts'
import { simCodecs } from '../../devices/sim-codecs.ts'
import { type Batch, sameBatch } from '../../facts/batch.ts'
import { snapshotEndsOn } from '../../facts/log-files.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { guarantee, type Outcome } from '../invariant.ts'

/** The state has the producer ids that the node has assigned. Topics and blocks of ids survive as records of the metadata log. */
export const acknowledgedRecordsSurvive = guarantee('S1 acknowledged records survive', {
  statement: 'Acknowledged records, topics and producer ids survive crashes, and flushed ones survive power losses.',
  source: 'KIP-101; KIP-631; KIP-730',
  scope: 'node',
  initial: () => new Set<number>(),
  LogLoaded(_, { replica, startOffset, endOffset }, model) {
    // A snapshot replaces the metadata records below its end.
    const snapshots = replica.isMetadata ? snapshotEndsOn(replica.node.disk()) : []
    // A follower may restart its log inside records that were deleted already, and a crash may undo that.
    const released = replica.isMetadata ? 0 : (replica.log?.startOffset ?? 0)
    if (startOffset <= Math.max(replica.startOffset, released) || snapshots.includes(startOffset)) {
      return checkEnd(replica, Math.max(endOffset, ...snapshots), model)
    }
    const message = `${replica.name} had log start offset ${replica.startOffset} before the restart and ${startOffset} after it`
    return { message, offset: startOffset }
  },
  LogMissing: (_, { replica }, model) => checkEnd(replica, 0, model),
  Produced(_, { replica, errorCode: code, baseOffset: offset, sent }, { transactions }) {
    if (code !== errorCode.NONE) return
    const batch = replica.batchAt(offset)
    const isThere = batch?.header.baseOffset === offset
    if (isThere && holdsRecords(batch, sent)) return true
    if (isThere && transactions.mayBeTakenForRetry(readBatchHeader(sent, 0), batch.header)) return
    const found = isThere ? 'other records are stored there' : 'no batch starts there'
    return { message: `records were acknowledged at offset ${offset} of ${replica.name}, but ${found}`, offset }
  },
  InitProducerIdResponse(producerIds, { request, body: { errorCode: code, producerId } }, { metadata }) {
    if (code !== errorCode.NONE) return
    // A transactional id keeps its producer id. S15 checks that it shares it with no other.
    if (!request.body.transactionalId && producerIds.has(producerId))
      return `producer id ${producerId} was assigned twice`
    producerIds.add(producerId)
    if (producerId < metadata.nextProducerId) return true
    return `producer id ${producerId} was assigned from a block that is not in the metadata log`
  },
})

function checkEnd(replica: Replica, offset: number, { isExcused }: Model): Outcome {
  const { name, endOffset, flushedEnd, exposedEnd, node } = replica
  // A log that was restarted at another offset has no records to lose.
  if (offset >= endOffset || (replica.isTruncated && replica.batches.length === 0)) return true
  if (isExcused('unflushed records', offset >= replica.durableEnd)) return true
  // After a crash, a few flipped bits look like a torn write.
  const mayLookTorn = node.lastEnd !== 'clean' && node.rot.mayLookTorn(name, replica.startOffset, offset)
  if (isExcused('files with a flipped bit', mayLookTorn)) return true
  const although =
    node.lastEnd !== 'power-loss' && node.lastEnd !== 'failed-sync'
      ? `the broker was ${node.lastEnd === 'process-kill' ? 'only killed' : 'stopped cleanly'}`
      : offset < flushedEnd
        ? `it was flushed up to ${flushedEnd}`
        : `records up to ${exposedEnd} were acknowledged on a topic that must flush first`
  const message = `the log end offset of ${name} fell from ${endOffset} to ${offset} in a restart, although ${although}`
  return { message, offset }
}

/**
 * The topic may store the records with another codec or timestamp, and a retry may reach a replica that has only their compacted
 * copy.
 */
function holdsRecords({ header, bytes }: Batch, sent: Uint8Array): boolean {
  const haveSameRecords = (...[one, other]: readonly (Uint8Array | CompressionError)[]): boolean =>
    one instanceof Uint8Array &&
    other instanceof Uint8Array &&
    areSameBytes(one.subarray(BATCH_HEADER_BYTES), other.subarray(BATCH_HEADER_BYTES))
  if (header.recordCount === batchRecordCount(sent, 0) && header.producerId === batchProducerId(sent, 0)) {
    if (haveSameRecords(bytes, sent)) return true
    if (haveSameRecords(decompressBatch(bytes, 0, simCodecs), decompressBatch(sent, 0, simCodecs))) return true
  }
  const placed = Uint8Array.from(sent)
  assignOffsets(placed, 0, header.baseOffset, header.leaderEpoch)
  return sameBatch(bytes, placed, 'ignored')
}
