/**
 * DescribeTopicPartitions (key 75), version 0: describes topics by name, in pages of partitions (KIP-966).
 *
 * Topics are sorted by name. A page may end within a topic, and its cursor says where the next page begins. Topics that the
 * client may not describe are left out of a list of all topics. If it names them, they follow the page with an error.
 */

import { apis } from '../../protocol/apis.ts'
import { NO_AUTHORIZED_OPERATIONS } from '../../protocol/authorized-operations.ts'
import { isInternalTopic } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponseInput,
} from '../../protocol/messages/75-describe-topic-partitions.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import type { Access } from '../authorization/access.ts'
import { topicNameProblem } from '../controller/topic-name.ts'
import { endpointAt } from '../metadata/broker-image.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { PartitionImage } from '../metadata/partition-image.ts'
import type { TopicImage } from '../metadata/topic-table.ts'
import { handler } from './services.ts'

/** The most partitions in one response (Kafka's `max.request.partition.size.limit`). */
const PARTITIONS_MAX = 2000

type TopicAnswer = DescribeTopicPartitionsResponseInput['topics'][number]
/** The cluster as seen through one listener. A broker without that listener counts as offline. */
interface View {
  readonly image: MetadataImage
  readonly listener: string
  readonly access: Access<'Topic:Describe'>
}
type Page = Pick<DescribeTopicPartitionsResponseInput, 'topics' | 'nextCursor'>

const needs = { perResource: ['Topic:Describe'] } as const

export const handleDescribeTopicPartitions = handler(
  apis.describeTopicPartitions,
  needs,
  ({ image }, { listener, access }, request, answer) => {
    const { cursor, topics } = request
    const isMissing = cursor !== null && topics.length > 0 && !topics.some(({ name }) => name === cursor.topicName)
    if (isMissing || (cursor !== null && cursor.partitionIndex < 0)) {
      return answer({
        throttleTimeMs: 0,
        topics: topics.map(({ name }) => failure(errorCode.INVALID_REQUEST, name)),
      })
    }
    const page = pageOf({ image, listener, access }, request)
    const denied = [...new Set(topics.map(({ name }) => name))]
      .filter((name) => name >= (cursor?.topicName ?? '') && !access.allows('Topic:Describe', name))
      .map((name) => ({ ...failure(errorCode.TOPIC_AUTHORIZATION_FAILED, name), isInternal: false }))
    answer({ throttleTimeMs: 0, ...page, topics: [...page.topics, ...denied] })
  },
)

function pageOf(view: View, { topics, cursor, responsePartitionLimit }: DescribeTopicPartitionsRequest): Page {
  const { image, access } = view
  const isAll = topics.length === 0
  const named = isAll ? [...image.topics()] : topics
  const from = cursor?.topicName ?? ''
  const names = [...new Set(named.map(({ name }) => name))]
    .filter((name) => name >= from && access.allowsQuietly('Topic:Describe', name))
    .sort(byName)
  const answers: TopicAnswer[] = []
  let left = Math.max(1, Math.min(responsePartitionLimit, PARTITIONS_MAX))
  for (const name of names) {
    if (left === 0) return { topics: answers, nextCursor: { topicName: name, partitionIndex: 0 } }
    const topic = image.topic(name)
    if (topic === undefined) {
      if (!isAll) answers.push({ ...unknown(name), topicAuthorizedOperations: access.operationsOn('Topic', name) })
      continue
    }
    const first = name === from ? (cursor?.partitionIndex ?? 0) : 0
    const end = Math.min(topic.partitions.length, first + left)
    answers.push(known(view, topic, first, end))
    if (end < topic.partitions.length) return { topics: answers, nextCursor: { topicName: name, partitionIndex: end } }
    left -= Math.max(0, end - first)
  }
  return { topics: answers, nextCursor: null }
}

function known(view: View, topic: TopicImage, first: number, end: number): TopicAnswer {
  const { name, id, partitions } = topic
  return {
    errorCode: errorCode.NONE,
    name,
    topicId: id,
    isInternal: isInternalTopic(name),
    topicAuthorizedOperations: view.access.operationsOn('Topic', name),
    partitions: partitions.slice(first, end).map((partition) => describePartition(view, partition)),
  }
}

function describePartition({ image, listener }: View, partition: PartitionImage): TopicAnswer['partitions'][number] {
  const { index, leader, leaderEpoch, replicas, isr, eligibleLeaderReplicas, lastKnownElr } = partition
  const isOffline = (brokerId: number): boolean => {
    const broker = image.broker(brokerId)
    return broker?.fenced !== false || endpointAt(broker, listener) === undefined
  }
  return {
    errorCode: errorCode.NONE,
    partitionIndex: index,
    leaderEpoch,
    replicaNodes: replicas,
    isrNodes: isr,
    leaderId: isOffline(leader) ? -1 : leader,
    eligibleLeaderReplicas,
    lastKnownElr,
    offlineReplicas: replicas.filter(isOffline),
  }
}

function unknown(name: string): TopicAnswer {
  const isBad = topicNameProblem(name) !== undefined
  return failure(isBad ? errorCode.INVALID_TOPIC_EXCEPTION : errorCode.UNKNOWN_TOPIC_OR_PARTITION, name)
}

function failure(code: ErrorCode, name: string): TopicAnswer {
  return {
    errorCode: code,
    name,
    topicId: ZERO_UUID,
    isInternal: isInternalTopic(name),
    partitions: [],
    topicAuthorizedOperations: NO_AUTHORIZED_OPERATIONS,
  }
}

function byName(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}
