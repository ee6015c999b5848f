/** Reads which records a Produce, Fetch or ShareFetch message carries or acknowledges. */

import { errorName } from '../../protocol/errors.ts'
import type { ProduceRequest, ProduceResponse } from '../../protocol/messages/00-produce.ts'
import type { FetchResponse } from '../../protocol/messages/01-fetch.ts'
import type { ShareFetchResponse } from '../../protocol/messages/78-share-fetch.ts'
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchRecordCount,
} from '../../protocol/record-batch.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { contentOf } from './batch-content.ts'
import type { Cargo } from './message.ts'

/** Returns a partition's directory name. */
export type PartitionNamer = (topic: string, topicId: Uuid, index: number) => string

/** Producers send one batch per partition in a request. */
export function cargoOfProduce(
  { topicData }: ProduceRequest,
  nameOf: PartitionNamer,
  hasContent: boolean,
): readonly Cargo[] {
  return topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.map(({ index, records: batch }) => {
      const partition = nameOf(name, topicId, index)
      if (batch === null || batch.length < BATCH_HEADER_BYTES) return { partition, count: 0 }
      return { partition, count: batchRecordCount(batch, 0), ...(hasContent && { records: contentOf(batch).records }) }
    }),
  )
}

/** `sent` is the cargo of the request. */
export function cargoOfAcknowledgement(
  { responses }: ProduceResponse,
  nameOf: PartitionNamer,
  sent: readonly Cargo[],
): readonly Cargo[] {
  return responses.flatMap(({ name, topicId, partitionResponses }) =>
    partitionResponses.map(({ index, errorCode, baseOffset }) => {
      const partition = nameOf(name, topicId, index)
      const count = sent.find((each) => each.partition === partition)?.count ?? 0
      return errorCode === 0 ? { partition, count, baseOffset } : { partition, count, error: errorName(errorCode) }
    }),
  )
}

/** Partitions without a complete batch are omitted. */
export function cargoOfFetch({ responses }: FetchResponse, nameOf: PartitionNamer): readonly Cargo[] {
  return responses.flatMap(({ topic, topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex, records }) => {
      const endOffset = records === null ? -1 : endOfBatches(records)
      if (records === null || endOffset <= 0) return []
      const baseOffset = batchBaseOffset(records, 0)
      return { partition: nameOf(topic, topicId, partitionIndex), count: endOffset - baseOffset, baseOffset }
    }),
  )
}

/** The offsets from the first to the last acquired record of each partition. */
export function cargoOfShareFetch({ responses }: ShareFetchResponse, nameOf: PartitionNamer): readonly Cargo[] {
  return responses.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex, acquiredRecords: ranges }) => {
      const baseOffset = ranges[0]?.firstOffset
      if (baseOffset === undefined) return []
      return {
        partition: nameOf('', topicId, partitionIndex),
        count: ranges.at(-1)!.lastOffset + 1 - baseOffset,
        baseOffset,
      }
    }),
  )
}

/** The offset after the last complete batch, or −1 if there is none. A broker sends damaged bytes of its log unchecked. */
function endOfBatches(records: Uint8Array): number {
  let end = -1
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length; at += batchBytes(records, at)) {
    const size = batchBytes(records, at)
    if (size < BATCH_HEADER_BYTES || at + size > records.length) break
    end = batchLastOffset(records, at) + 1
  }
  return end
}
