import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { decodeMetadataRecord } from '../../../protocol/metadata-records/table.ts'
import {
  BATCH_HEADER_BYTES,
  batchProducerId,
  batchRecordCount,
  readBatchHeader,
} from '../../../protocol/record-batch.ts'
import { decompressBatch } from '../../../protocol/record-batch-compression.ts'
import { assignOffsets } from '../../../protocol/record-batch-patch.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import type { CompressionError } from '../../../world/codecs.ts'
import { simCodecs } from '../../devices/sim-codecs.ts'
import { type Batch, sameBatch, sameBytes } from '../../facts/batch.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import { latestSnapshotOn, segmentsOn, snapshotEndsOn } from '../../facts/log-files.ts'
import { MetadataTransaction } from '../../model/metadata/metadata-transaction.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { guarantee, type Outcome } from '../invariant.ts'

/** The metadata changes that a single node has acknowledged. In a cluster, the invariants of the quorum cover this. */
interface Acknowledged {
  readonly topics: Set<string>
  readonly producerIds: Set<number>
}

export const acknowledgedRecordsSurvive = guarantee<Acknowledged>('S1 acknowledged records survive', {
  statement: 'Acknowledged records, topics and producer ids survive crashes, and flushed ones survive power losses.',
  source: 'KIP-101; KIP-631; KIP-730',
  scope: 'node',
  initial: () => ({ topics: new Set(), producerIds: new Set() }),
  on: {
    LogLoaded(_, { replica, startOffset, endOffset }) {
      // A snapshot replaces the metadata records below its end.
      const snapshots = replica.isMetadata ? snapshotEndsOn(replica.node.disk()) : []
      // A follower may restart its log inside records that were deleted already, and a crash may undo that.
      const released = replica.isMetadata ? 0 : (replica.log?.startOffset ?? 0)
      if (startOffset <= Math.max(replica.startOffset, released) || snapshots.includes(startOffset)) {
        return checkEnd(replica, Math.max(endOffset, ...snapshots))
      }
      const message = `${replica.name} had log start offset ${replica.startOffset} before the restart and ${startOffset} after it`
      return { message, offset: startOffset }
    },
    LogMissing: (_, { replica }) => checkEnd(replica, 0),
    Produced(_, { replica, errorCode: code, baseOffset: offset, sent }, { transactions }) {
      if (code !== errorCode.NONE) return
      const batch = replica.batchAt(offset)
      if (batch?.header.baseOffset === offset && holdsRecords(batch, sent)) return true
      if (
        batch?.header.baseOffset === offset &&
        transactions.mayBeTakenForRetry(readBatchHeader(sent, 0), batch.header)
      )
        return
      const found = batch?.header.baseOffset === offset ? 'other records are stored there' : 'no batch starts there'
      return { message: `records were acknowledged at offset ${offset} of ${replica.name}, but ${found}`, offset }
    },
    CreateTopicsResponse({ topics }, { request, body, isFromClient }) {
      if (request.body.validateOnly || !isFromClient) return
      for (const topic of body.topics) if (topic.errorCode === errorCode.NONE) topics.add(topic.name)
    },
    InitProducerIdResponse({ producerIds }, { request, body: { errorCode: code, producerId } }) {
      if (code !== errorCode.NONE) return
      // A transactional id keeps its producer id. S15 checks that it shares it with no other.
      if (!request.body.transactionalId && producerIds.has(producerId))
        return `producer id ${producerId} was assigned twice`
      producerIds.add(producerId)
      return true
    },
    DiskInspected: (acknowledged, { disk }, model) => (model.isCluster ? undefined : checkMetadata(acknowledged, disk)),
  },
})

function checkEnd(replica: Replica, offset: number): Outcome {
  const { name, endOffset, flushedEnd, exposedEnd, node } = replica
  // A log that was restarted at another offset has no records to lose.
  if (offset >= replica.durableEnd || (replica.isTruncated && replica.batches.length === 0)) return true
  const although =
    node.lastEnd !== 'power-loss' && node.lastEnd !== 'failed-sync'
      ? `the broker was ${node.lastEnd === 'process-kill' ? 'only killed' : 'stopped cleanly'}`
      : offset < flushedEnd
        ? `it was flushed up to ${flushedEnd}`
        : `records up to ${exposedEnd} were acknowledged on a topic that must flush first`
  return {
    message: `the log end offset of ${name} fell from ${endOffset} to ${offset} in a restart, although ${although}`,
    offset,
  }
}

/**
 * The topic may store the records with another codec or timestamp, and a retry may reach a replica that has only their compacted
 * copy.
 */
function holdsRecords({ header, bytes }: Batch, sent: Uint8Array): boolean {
  const haveSameRecords = (...[one, other]: readonly (Uint8Array | CompressionError)[]): boolean =>
    one instanceof Uint8Array &&
    other instanceof Uint8Array &&
    sameBytes(one.subarray(BATCH_HEADER_BYTES), other.subarray(BATCH_HEADER_BYTES))
  if (header.recordCount === batchRecordCount(sent, 0) && header.producerId === batchProducerId(sent, 0)) {
    if (haveSameRecords(bytes, sent)) return true
    if (haveSameRecords(decompressBatch(bytes, 0, simCodecs), decompressBatch(sent, 0, simCodecs))) return true
  }
  const placed = Uint8Array.from(sent)
  assignOffsets(placed, 0, header.baseOffset, header.leaderEpoch)
  return sameBatch(bytes, placed, 'ignored')
}

function checkMetadata({ topics, producerIds }: Acknowledged, disk: DiskView): Outcome {
  if (topics.size === 0 && producerIds.size === 0) return undefined
  const segments = segmentsOn(disk, METADATA_DIRECTORY)
  // A snapshot replaces the trimmed records, but lacks the topics that were deleted by then.
  const isTrimmed = (segments[0]?.baseOffset ?? 0) > 0
  const transaction = new MetadataTransaction()
  const records = [...(isTrimmed ? latestSnapshotOn(disk) : []), ...segments.flatMap(({ batches }) => batches)]
    .flatMap(({ header, bytes }) => (header.isControl ? [] : decodeRecords(bytes, 0)))
    .flatMap(({ value }) => transaction.take(decodeMetadataRecord(value!)))
  const missing = new Set(isTrimmed ? [] : topics)
  const present = new Map<string, string>()
  let nextProducerId = 0
  for (const record of records) {
    if (record.type === 'RemoveTopicRecord') present.delete(record.topicId)
    if (record.type === 'ProducerIdsRecord') nextProducerId = Math.max(nextProducerId, record.nextProducerId)
    if (record.type !== 'TopicRecord') continue
    const { name, topicId } = record
    if ([...present].some(([id, other]) => other === name && id !== topicId)) return `topic ${name} was created twice`
    missing.delete(name)
    present.set(topicId, name)
  }
  for (const name of missing) return `the creation of topic ${name} was acknowledged but is not in the metadata log`
  const id = [...producerIds].find((one) => one >= nextProducerId)
  return id === undefined || `producer id ${id} was assigned from a block that is not in the metadata log`
}
