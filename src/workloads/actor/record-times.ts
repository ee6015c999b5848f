/**
 * Converts sent and polled records to history entries. An entry includes the broker's append time if the record has one
 * (`message.timestamp.type`, KIP-32).
 */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { SendOutcome } from '../../client/producer-batch.ts'
import type { Key, PolledRecord, Send } from '../history/operation.ts'
import { decodeContent, type RecordContent } from './record-content.ts'

/** A record that was sent, with the offset and append time of its acknowledgement. */
export function sentRecord(send: Send, outcome: SendOutcome | undefined, record: RecordContent | undefined): Send {
  if (outcome?.kind !== 'acknowledged' || outcome.offset === undefined) return send
  const { offset, timestampMs, topicId } = outcome
  const sent =
    timestampMs === record?.timestampMs ? { offset, ...send } : { offset, ...send, appendTimeMs: timestampMs }
  return topicId === undefined ? sent : { ...sent, topicId }
}

/** A record that was read from the partition of that name. */
export function polledRecord(key: Key, record: ConsumedRecord): PolledRecord {
  const { offset, timestampMs, timestampType, topicId } = record
  const value = decodeContent(record)
  const polled =
    timestampType === 'CreateTime' ? { key, offset, value } : { key, offset, value, appendTimeMs: timestampMs }
  return topicId === undefined ? polled : { ...polled, topicId }
}
