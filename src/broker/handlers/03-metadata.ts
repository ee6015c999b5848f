/**
 * Metadata (key 3), versions 0 to 13: brokers, topics, partitions and their leaders.
 *
 * All topics: an empty list in version 0, null from 1 on. By id from version 10 (KIP-516). Asking for an unknown topic by
 * name creates it where the broker's setting and, from version 4, the request allow it; the answer says that it is not
 * known, and the client asks again. Left out: racks.
 */

import { apis } from '../../protocol/apis.ts'
import { ALL_CLUSTER_OPERATIONS, ALL_TOPIC_OPERATIONS } from '../../protocol/authorized-operations.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { MetadataRequest, MetadataResponseInput } from '../../protocol/messages/03-metadata.ts'
import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import { isInternalTopic, topicNameProblem } from '../controller/topic-name.ts'
import { OFFSETS_TOPIC } from '../groups/offsets-topic.ts'
import { endpointAt } from '../metadata/broker-image.ts'
import type { TopicImage } from '../metadata/topic-table.ts'
import { handler, type RequestContext, type Services } from './services.ts'

type TopicAnswer = MetadataResponseInput['topics'][number]

/** Requests have had topic ids since version 10, and mean something by them since this one (KIP-516). */
const TOPIC_IDS_SINCE = 12
/** Since this version an answer may say that a leader cannot be reached by the listener through which it was asked for. */
const LISTENER_NOT_FOUND_SINCE = 6

export const handleMetadata = handler(apis.metadata, (services, context, request, answer) => {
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

/**
 * The answer to a request that names a topic by its id alone before version 12, which has ids in its form and does not
 * take them yet: nothing but errors.
 */
function namedWrongly(apiVersion: number, { topics }: MetadataRequest): TopicAnswer[] | undefined {
  if (apiVersion >= TOPIC_IDS_SINCE || topics === null) return undefined
  if (topics.every(({ name, topicId }) => name !== null && topicId === ZERO_UUID)) return undefined
  return topics.map(({ name, topicId }) => failure(errorCode.INVALID_REQUEST, name ?? '', topicId))
}

/** Nobody is refused anything: who asks for the operations that are authorized is told all there are. */
function withOperations(topic: TopicAnswer, isAsked: boolean): TopicAnswer {
  return isAsked && topic.name !== null ? { ...topic, topicAuthorizedOperations: ALL_TOPIC_OPERATIONS } : topic
}

/** The answers for topics that can be answered now; names that are not known stay names. */
function topicsAsked(services: Services, context: RequestContext, request: MetadataRequest): (TopicAnswer | string)[] {
  const { image } = services
  const isAll = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)
  if (isAll) return [...image.topics()].map((topic) => known(services, context, topic))
  // Who names one topic by its id names all of them so; names beside it are not looked at.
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
      // Only of its own partitions does this broker know that they are committed and not served yet.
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

/** The leader has no listener of the name by which this client came. */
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

/** Brokers that are not fenced, with where clients of a listener reach them; those without it are left out. */
function liveBrokers({ image }: Services, listener: string): MetadataResponseInput['brokers'] {
  return [...image.brokers()].flatMap((broker) => {
    const { brokerId, fenced, rack } = broker
    const endpoint = endpointAt(broker, listener)
    return fenced || endpoint === undefined
      ? []
      : [{ nodeId: brokerId, host: endpoint.host, port: endpoint.port, rack }]
  })
}

/** Creates topics with the controller's defaults. Nobody waits: the client asks until they are there. */
function autoCreate({ channel, groups }: Services, names: readonly string[]): void {
  if (names.includes(OFFSETS_TOPIC)) groups.topic.create()
  const creatable = names.filter((name) => topicNameProblem(name) === undefined && name !== OFFSETS_TOPIC)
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

/** How long a broker tries to create topics for somebody who asked for them, in ms, and for how many at a time. */
const AUTO_CREATE_MS = 30_000
const AUTO_CREATIONS_MAX = 100
