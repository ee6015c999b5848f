/**
 * Metadata (key 3), versions 0 to 13: describes brokers, topics, partitions and their leaders.
 *
 * An empty list in version 0, and null from version 1, asks for all topics. Topic ids exist from version 10 (KIP-516).
 * A request for an unknown topic name creates the topic if the broker's setting and, from version 4, the request allow
 * it. The response still reports the topic as unknown, and the client retries. Not supported: racks.
 */

import { apis } from '../../protocol/apis.ts'
import { ALL_CLUSTER_OPERATIONS, ALL_TOPIC_OPERATIONS } from '../../protocol/authorized-operations.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { MetadataRequest, MetadataResponseInput } from '../../protocol/messages/03-metadata.ts'
import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import { isInternalTopic, topicNameProblem } from '../controller/topic-name.ts'
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../coordinator/internal-topics.ts'
import { endpointAt } from '../metadata/broker-image.ts'
import type { TopicImage } from '../metadata/topic-table.ts'
import type { RequestContext } from './request-context.ts'
import { handler, type Services } from './services.ts'

type TopicAnswer = MetadataResponseInput['topics'][number]

/** Requests have a topic id field from version 10, but may use it only from this version (KIP-516). */
const TOPIC_IDS_SINCE = 12
/** From this version, a response can say that the leader lacks the listener on which the request arrived. */
const LISTENER_NOT_FOUND_SINCE = 6

const needs = { perResource: ['Topic:Describe', 'Topic:Create', 'Cluster:Create', 'Cluster:Describe'] } as const

export const handleMetadata = handler(apis.metadata, needs, (services, context, request, answer) => {
  const { apiVersion, listener } = context
  const { clusterId, nodeId } = services
  const refused = namedWrongly(apiVersion, request)
  if (refused !== undefined) return answer({ brokers: [], topics: refused })
  const topics = topicsAsked(services, context, request)
  const unknown = topics.filter((topic): topic is string => typeof topic === 'string')
  if (services.settings.value('auto.create.topics.enable') && (apiVersion < 4 || request.allowAutoTopicCreation)) {
    autoCreate(services, unknown)
  }
  answer({
    brokers: liveBrokers(services, listener),
    clusterId,
    controllerId: nodeId,
    topics: topics.map((topic) =>
      withOperations(typeof topic === 'string' ? unknownName(topic) : topic, request.includeTopicAuthorizedOperations),
    ),
    ...(apiVersion >= 8 && apiVersion <= 10 && request.includeClusterAuthorizedOperations
      ? { clusterAuthorizedOperations: ALL_CLUSTER_OPERATIONS }
      : {}),
  })
})

/** The errors for a request that identifies a topic by id alone before version 12. Undefined for any other request. */
function namedWrongly(apiVersion: number, { topics }: MetadataRequest): TopicAnswer[] | undefined {
  if (apiVersion >= TOPIC_IDS_SINCE || topics === null) return undefined
  if (topics.every(({ name, topicId }) => name !== null && topicId === ZERO_UUID)) return undefined
  return topics.map(({ name, topicId }) => failure(errorCode.INVALID_REQUEST, name ?? '', topicId))
}

/** There is no authorization, so all operations are reported as authorized. */
function withOperations(topic: TopicAnswer, isAsked: boolean): TopicAnswer {
  return isAsked && topic.name !== null ? { ...topic, topicAuthorizedOperations: ALL_TOPIC_OPERATIONS } : topic
}

/** Describes the requested topics. An unknown name is returned as a string. */
function topicsAsked(services: Services, context: RequestContext, request: MetadataRequest): (TopicAnswer | string)[] {
  const { image } = services
  const isAll = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)
  if (isAll) return [...image.topics()].map((topic) => known(services, context, topic))
  // If any topic is identified by id, all names in the request are ignored.
  const byId = request.topics!.filter(({ topicId }) => topicId !== ZERO_UUID)
  if (byId.length > 0)
    return [...new Set(byId.map(({ topicId }) => topicId))].map((id) => knownById(services, context, id))
  const asked = new Map(request.topics!.map((topic) => [`${topic.name}/${topic.topicId}`, topic]))
  return [...asked.values()].map(({ name, topicId }) => {
    if (name === null) return unknownId(topicId)
    const topic = image.topic(name)
    return topic === undefined ? name : known(services, context, topic)
  })
}

function knownById(services: Services, context: RequestContext, topicId: Uuid): TopicAnswer {
  const topic = services.image.topicById(topicId)
  return topic === undefined ? unknownId(topicId) : known(services, context, topic)
}

function known(services: Services, context: RequestContext, topic: TopicImage): TopicAnswer {
  const { partitions: here, nodeId, image } = services
  const isDown = (id: number): boolean => image.broker(id)?.fenced !== false
  const isReached = (id: number): boolean => endpointAt(image.broker(id), context.listener) !== undefined
  return {
    errorCode: errorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.map(({ index, leader, leaderEpoch, replicas, isr }) => {
      // Only for its own partitions can this broker know that the leader has not loaded the log yet.
      const isLed = leader === nodeId ? here.get(topic.name, index) !== undefined : leader >= 0 && !isDown(leader)
      const isServed = isLed && isReached(leader)
      return {
        errorCode: isServed ? errorCode.NONE : isLed ? unreachable(context) : errorCode.LEADER_NOT_AVAILABLE,
        partitionIndex: index,
        leaderId: isServed ? leader : -1,
        leaderEpoch,
        replicaNodes: [...replicas],
        isrNodes: [...isr],
        offlineReplicas: replicas.filter((id) => isDown(id) || !isReached(id)),
      }
    }),
  }
}

/** The error if the leader lacks the listener on which the request arrived. */
function unreachable({ apiVersion }: RequestContext): ErrorCode {
  return apiVersion >= LISTENER_NOT_FOUND_SINCE ? errorCode.LISTENER_NOT_FOUND : errorCode.LEADER_NOT_AVAILABLE
}

function unknownName(name: string): TopicAnswer {
  const isBad = topicNameProblem(name) !== undefined
  return failure(isBad ? errorCode.INVALID_TOPIC_EXCEPTION : errorCode.UNKNOWN_TOPIC_OR_PARTITION, name, ZERO_UUID)
}

function unknownId(topicId: Uuid): TopicAnswer {
  return failure(errorCode.UNKNOWN_TOPIC_ID, null, topicId)
}

function failure(code: ErrorCode, name: string | null, topicId: Uuid): TopicAnswer {
  return { errorCode: code, name, topicId, isInternal: name !== null && isInternalTopic(name), partitions: [] }
}

/** The unfenced brokers that have this listener, with its address. */
function liveBrokers({ image }: Services, listener: string): MetadataResponseInput['brokers'] {
  return [...image.brokers()].flatMap((broker) => {
    const { brokerId, fenced, rack } = broker
    const endpoint = endpointAt(broker, listener)
    return fenced || endpoint === undefined
      ? []
      : [{ nodeId: brokerId, host: endpoint.host, port: endpoint.port, rack }]
  })
}

/** Creates topics with the controller's defaults, without waiting. The client retries until they exist. */
function autoCreate({ channel, groups, transactions }: Services, names: readonly string[]): void {
  if (names.includes(OFFSETS_TOPIC)) groups.topic.create()
  if (names.includes(TRANSACTIONS_TOPIC)) transactions.topic.create()
  const creatable = names.filter(
    (name) => topicNameProblem(name) === undefined && name !== OFFSETS_TOPIC && name !== TRANSACTIONS_TOPIC,
  )
  if (creatable.length === 0 || channel.pending >= AUTO_CREATIONS_MAX) return
  const topics = creatable.map((name) => ({
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [],
    configs: [],
  }))
  channel.request(
    apis.createTopics,
    { topics, timeoutMs: AUTO_CREATE_MS, validateOnly: false },
    AUTO_CREATE_MS,
    () => undefined,
  )
}

/** How long a broker tries to auto-create topics, in ms, and how many at a time. */
const AUTO_CREATE_MS = 30_000
const AUTO_CREATIONS_MAX = 100
