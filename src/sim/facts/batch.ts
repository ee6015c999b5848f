/**
 * Whether two batches are one: the same bytes, or what a cleaner made of one of them, or of both. It takes records out, and writes
 * the timestamps of those that stay in another way; what a record says, and where, never changes.
 */

import {
  BATCH_ATTRIBUTE,
  batchAttributes,
  batchLastOffsetDelta,
  batchRecordCount,
  readBatchHeader,
} from '../../protocol/record-batch.ts'
import { plainRecords } from '../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../protocol/records.ts'
import { simCodecs } from '../devices/sim-codecs.ts'
import { sameBytes } from './log-files.ts'

/** Each is a whole batch that begins at 0. */
export function sameBatch(one: Uint8Array, other: Uint8Array): boolean {
  if (sameBytes(one, other)) return true
  if (!isCleaned(one) && !isCleaned(other)) return false
  if (placeOf(one) !== placeOf(other)) return false
  const records = recordsOf(one)
  for (const [offset, record] of recordsOf(other)) {
    const known = records.get(offset)
    if (known !== undefined && !sameRecord(known, record)) return false
  }
  return true
}

/** What no cleaner changes of a batch, as one text. */
function placeOf(batch: Uint8Array): string {
  const { baseOffset, lastOffset, leaderEpoch, producerId, producerEpoch, baseSequence } = readBatchHeader(batch, 0)
  const kind = batchAttributes(batch, 0) & (BATCH_ATTRIBUTE.transactional | BATCH_ATTRIBUTE.control)
  return [baseOffset, lastOffset, leaderEpoch, producerId, producerEpoch, baseSequence, kind].join()
}

/** Whether a cleaner has written it: it lacks records, or has a delete horizon. */
function isCleaned(batch: Uint8Array): boolean {
  const hasHorizon = (batchAttributes(batch, 0) & BATCH_ATTRIBUTE.deleteHorizon) !== 0
  return hasHorizon || batchRecordCount(batch, 0) <= batchLastOffsetDelta(batch, 0)
}

interface RecordContent {
  readonly timestamp: number
  /** Tells a key without bytes from none. */
  readonly keyLength: number
  /** The key and all that follows. */
  readonly rest: Uint8Array
}

/** Each record of a whole batch by its offset. */
function recordsOf(batch: Uint8Array): ReadonlyMap<number, RecordContent> {
  const plain = plainRecords(batch, 0, simCodecs)
  const cursor = new RecordCursor(batch, 0, plain)
  const bytes = plain ?? batch
  const records = new Map<number, RecordContent>()
  while (cursor.next()) {
    const { offset, timestamp, keyStart, keyLength, end } = cursor
    records.set(offset, { timestamp, keyLength, rest: bytes.subarray(keyStart, end) })
  }
  return records
}

function sameRecord(one: RecordContent, other: RecordContent): boolean {
  return one.timestamp === other.timestamp && one.keyLength === other.keyLength && sameBytes(one.rest, other.rest)
}
