/** The records of a Produce request by topic and partition. A request may list either more than once. */

import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import { getOrInsert } from '../../world/maps.ts'

type RequestTopic = ProduceRequest['topicData'][number]

/** A topic of a request, with the records for each of its partitions. */
export interface TopicRecords extends Pick<RequestTopic, 'name' | 'topicId'> {
  readonly partitionData: readonly PartitionRecords[]
}

export interface PartitionRecords {
  readonly index: number
  readonly records: Uint8Array | null
  /** Earlier entries for the same partition in the same request. */
  readonly earlier?: readonly (Uint8Array | null)[]
}

/** Merges repeated topics and partitions. */
export function mergedTopics({ topicData }: ProduceRequest): readonly TopicRecords[] {
  // A fast path for the common request with a single batch.
  if (topicData.length === 1 && topicData[0]!.partitionData.length === 1) return topicData
  const topics = new Map<
    string,
    Pick<RequestTopic, 'name' | 'topicId'> & { sent: Map<number, (Uint8Array | null)[]> }
  >()
  for (const { name, topicId, partitionData } of topicData) {
    if (partitionData.length === 0) continue
    const key = `${name}/${topicId}`
    const topic = getOrInsert(topics, key, () => ({ name, topicId, sent: new Map() }))
    for (const { index, records } of partitionData) getOrInsert(topic.sent, index, () => []).push(records)
  }
  return [...topics.values()].map(({ name, topicId, sent }) => {
    const partitionData = [...sent].map(([index, all]) => {
      const records = all.at(-1) ?? null
      return all.length === 1 ? { index, records } : { index, records, earlier: all.slice(0, -1) }
    })
    return { name, topicId, partitionData }
  })
}
