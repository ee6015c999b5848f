/**
 * The traffic of each topic on this broker, and of all together. Only topics of the image are counted by name, and they
 * are forgotten when they are deleted. Source: Kafka's `BrokerTopicMetrics`.
 */

import { errorCode } from '../../protocol/errors.ts'
import type { ProduceRequest, ProduceResponseInput } from '../../protocol/messages/00-produce.ts'
import type { FetchResponseInput } from '../../protocol/messages/01-fetch.ts'
import { batchRecordCount } from '../../protocol/record-batch.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { getOrInsert } from '../../world/maps.ts'
import type { MetadataImage } from '../metadata/image.ts'

/** Requests are counted once for each partition. */
export class Traffic {
  bytesIn = 0
  recordsIn = 0
  bytesOut = 0
  replicationBytesIn = 0
  replicationBytesOut = 0
  produces = 0
  failedProduces = 0
  fetches = 0
  failedFetches = 0
}

/** These errors only tell a client to look elsewhere, so they do not count as failures. */
const REDIRECTIONS: ReadonlySet<number> = new Set([
  errorCode.NONE,
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.UNKNOWN_TOPIC_ID,
  errorCode.FENCED_LEADER_EPOCH,
  errorCode.UNKNOWN_LEADER_EPOCH,
  errorCode.OFFSET_OUT_OF_RANGE,
])

export class TopicTraffic {
  readonly all = new Traffic()
  readonly byTopic = new Map<string, Traffic>()
  readonly #image: MetadataImage

  constructor(image: MetadataImage) {
    this.#image = image
    image.onPublished(({ removedTopics }) => {
      for (const { name } of removedTopics) this.byTopic.delete(name)
    })
  }

  appended(topic: string, batch: Uint8Array, role: 'leader' | 'follower'): void {
    for (const traffic of this.#countersOf(topic, undefined)) {
      if (role === 'follower') traffic.replicationBytesIn += batch.length
      else {
        traffic.bytesIn += batch.length
        traffic.recordsIn += batchRecordCount(batch, 0)
      }
    }
  }

  /** There is no response with acks=0. */
  produced({ topicData }: ProduceRequest, response: ProduceResponseInput | undefined): void {
    for (const { name, topicId, partitionData } of topicData) {
      for (const traffic of this.#countersOf(name, topicId)) traffic.produces += partitionData.length
    }
    for (const { name, topicId, partitionResponses } of response?.responses ?? []) {
      const failed = countFailures(partitionResponses)
      if (failed > 0) for (const traffic of this.#countersOf(name, topicId)) traffic.failedProduces += failed
    }
  }

  fetched({ responses }: FetchResponseInput, isFollower: boolean): void {
    for (const { topic, topicId, partitions } of responses) {
      const bytes = partitions.reduce((sum, { records }) => sum + (records?.length ?? 0), 0)
      for (const traffic of this.#countersOf(topic, topicId)) {
        traffic.fetches += partitions.length
        traffic.failedFetches += countFailures(partitions)
        if (isFollower) traffic.replicationBytesOut += bytes
        else traffic.bytesOut += bytes
      }
    }
  }

  /** The topic's counters and the totals. A topic that does not exist, such as the metadata log, has none. */
  #countersOf(name: string | undefined, id: Uuid | undefined): readonly Traffic[] {
    const topic = name ? this.#image.topic(name) : id && this.#image.topicById(id)
    if (!topic) return []
    const traffic = getOrInsert(this.byTopic, topic.name, () => new Traffic())
    return [traffic, this.all]
  }
}

function countFailures(partitions: readonly { readonly errorCode: number }[]): number {
  return partitions.reduce((count, { errorCode: code }) => count + (REDIRECTIONS.has(code) ? 0 : 1), 0)
}
