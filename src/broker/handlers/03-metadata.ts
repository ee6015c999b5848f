/**
 * Metadata (key 3), versions 0 to 13: describes brokers, topics, partitions and their leaders.
 *
 * An empty list in version 0, and null from version 1, asks for all topics. Topic ids exist from version 10 (KIP-516).
 * A request for an unknown topic name creates the topic if the broker's setting and, from version 4, the request allow
 * it. The response still reports the topic as unknown, and the client retries.
 *
 * A client that may not describe a topic learns neither whether it exists nor, if it asks by id, its name. Creating a
 * topic needs Create on the topic or on the cluster.
 */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { apis } from '../../protocol/apis.ts'
import { isInternalTopic, OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTIONS_TOPIC } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { MetadataRequest, MetadataResponseInput } from '../../protocol/messages/03-metadata.ts'
import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import { clusterOperations } from '../authorization/access.ts'
import { topicNameProblem } from '../controller/topic-name.ts'
import { endpointAt } from '../metadata/broker-image.ts'
import type { TopicImage } from '../metadata/topic-table.ts'
import { forwardBody } from './forwarding.ts'
import { mutationQuotaOf } from './mutation-account.ts'
import type { RequestContext } from './request-context.ts'
import { type AuthorizedContext, handler, type Services } from './services.ts'

type TopicAnswer = MetadataResponseInput['topics'][number]

/** Requests have a topic id field from version 10, but may use it only from this version (KIP-516). */
const TOPIC_IDS_SINCE = 12
/** From this version, a response can say that the leader lacks the listener on which the request arrived. */
const LISTENER_NOT_FOUND_SINCE = 6

const needs = { perResource: ['Topic:Describe', 'Topic:Create', 'Cluster:Create', 'Cluster:Describe'] } as const

type Context = AuthorizedContext<(typeof needs.perResource)[number]>

export const handleMetadata = handler(apis.metadata, needs, (services, context, request, answer) => {
  const { apiVersion, listener, access } = context
  const { clusterId, nodeId } = services
  const refused = namedWrongly(apiVersion, request)
  if (refused !== undefined) return answer({ brokers: [], topics: refused })
  const creates =
    services.settings.value('auto.create.topics.enable') && (apiVersion < 4 || request.allowAutoTopicCreation)
  const topics = topicsAsked(services, context, request).map((topic) =>
    creates && typeof topic === 'string' && !mayCreate(context, topic)
      ? failure(errorCode.TOPIC_AUTHORIZATION_FAILED, topic, ZERO_UUID)
      : topic,
  )
  if (creates)
    autoCreate(
      services,
      context,
      topics.filter((topic) => typeof topic === 'string'),
    )
  answer({
    brokers: liveBrokers(services, listener),
    clusterId,
    controllerId: nodeId,
    topics: topics
      .map((topic) => (typeof topic === 'string' ? unknownName(topic) : topic))
      .map((topic) => (request.includeTopicAuthorizedOperations ? withOperations(context, topic) : topic)),
    ...(apiVersion >= 8 && apiVersion <= 10 && request.includeClusterAuthorizedOperations
      ? { clusterAuthorizedOperations: clusterOperations(access) }
      : {}),
  })
})

/** The errors for a request that identifies a topic by id alone before version 12. Undefined for any other request. */
function namedWrongly(apiVersion: number, { topics }: MetadataRequest): TopicAnswer[] | undefined {
  if (apiVersion >= TOPIC_IDS_SINCE || topics === null) return undefined
  if (topics.every(({ name, topicId }) => name !== null && topicId === ZERO_UUID)) return undefined
  return topics.map(({ name, topicId }) => failure(errorCode.INVALID_REQUEST, name ?? '', topicId))
}

function withOperations({ access }: Context, topic: TopicAnswer): TopicAnswer {
  if (topic.name === null || topic.errorCode === errorCode.TOPIC_AUTHORIZATION_FAILED) return topic
  return { ...topic, topicAuthorizedOperations: access.operationsOn('Topic', topic.name) }
}

function mayCreate({ access }: Context, name: string): boolean {
  return access.allowsQuietly('Cluster:Create', CLUSTER_NAME) || access.allows('Topic:Create', name)
}

/** Describes the requested topics. An unknown name is returned as a string. */
function topicsAsked(services: Services, context: Context, request: MetadataRequest): (TopicAnswer | string)[] {
  const { image } = services
  const isAll = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)
  if (isAll) {
    const visible = [...image.topics()].filter(({ name }) => context.access.allowsQuietly('Topic:Describe', name))
    return visible.map((topic) => known(services, context, topic))
  }
  // If any topic is identified by id, all names in the request are ignored.
  const byId = request.topics!.filter(({ topicId }) => topicId !== ZERO_UUID)
  if (byId.length > 0)
    return [...new Set(byId.map(({ topicId }) => topicId))].map((id) => knownById(services, context, id))
  const asked = new Map(request.topics!.map((topic) => [`${topic.name}/${topic.topicId}`, topic]))
  return [...asked.values()].map(({ name, topicId }) => {
    if (name === null) return unknownId(topicId)
    if (!context.access.allows('Topic:Describe', name)) return hidden(name, ZERO_UUID)
    const topic = image.topic(name)
    return topic === undefined ? name : known(services, context, topic)
  })
}

function knownById(services: Services, context: Context, topicId: Uuid): TopicAnswer {
  const topic = services.image.topicById(topicId)
  if (topic === undefined) return unknownId(topicId)
  return context.access.allows('Topic:Describe', topic.name) ? known(services, context, topic) : hidden(null, topicId)
}

/** Repeats only what the client has sent. */
function hidden(name: string | null, topicId: Uuid): TopicAnswer {
  return { ...failure(errorCode.TOPIC_AUTHORIZATION_FAILED, name, topicId), isInternal: false }
}

function known(services: Services, context: RequestContext, topic: TopicImage): TopicAnswer {
  const { partitions: here, nodeId, image } = services
  const isDown = (id: number): boolean => image.broker(id)?.fenced !== false
  const isReached = (id: number): boolean => endpointAt(image.broker(id), context.listener) !== undefined
  const isOffline = (id: number): boolean => isDown(id) || !isReached(id)
  // Clients of version 0 look up every replica among the brokers of the response.
  const isListed = (id: number): boolean => context.apiVersion > 0 || !isOffline(id)
  return {
    errorCode: errorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.map(({ index, leader, leaderEpoch, replicas, isr }) => {
      // Only for its own partitions can this broker know that the leader has not loaded the log yet.
      const isLed = leader === nodeId ? here.get(topic.name, index) !== undefined : leader >= 0 && !isDown(leader)
      const isServed = isLed && isReached(leader)
      const ofReplicas = replicas.every(isListed) ? errorCode.NONE : errorCode.REPLICA_NOT_AVAILABLE
      return {
        errorCode: isServed ? ofReplicas : isLed ? unreachable(context) : errorCode.LEADER_NOT_AVAILABLE,
        partitionIndex: index,
        leaderId: isServed ? leader : -1,
        leaderEpoch,
        replicaNodes: replicas.filter(isListed),
        isrNodes: isr.filter(isListed),
        offlineReplicas: replicas.filter(isOffline),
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

/**
 * Creates topics without waiting, and the client retries until they exist. The defaults that are set on this broker precede those of
 * the controller. Source: Kafka's `DefaultAutoTopicCreationManager`.
 */
function autoCreate(services: Services, context: RequestContext, names: readonly string[]): void {
  const { channel, settings, rules, groups, transactions, shareCoordinator, authorizer } = services
  if (names.includes(OFFSETS_TOPIC)) groups.topic.create()
  if (names.includes(TRANSACTIONS_TOPIC)) transactions.topic.create()
  if (names.includes(SHARE_STATE_TOPIC)) shareCoordinator.topic.create()
  const creatable = names.filter((name) => topicNameProblem(name) === undefined && !isInternalTopic(name))
  if (creatable.length === 0 || channel.pending >= AUTO_CREATIONS_MAX) return
  const countOf = (name: 'num.partitions' | 'default.replication.factor'): number =>
    rules.metadata.automaticCount(settings.isSet(name) ? settings.value(name) : undefined)
  const topics = creatable.map((name) => ({
    name,
    numPartitions: countOf('num.partitions'),
    replicationFactor: Math.min(countOf('default.replication.factor'), REPLICAS_MAX),
    assignments: [],
    configs: [],
  }))
  const timeoutMs = settings.value('internal.request.timeout.ms')
  const body = { topics, timeoutMs, validateOnly: false }
  if (authorizer === undefined && mutationQuotaOf(services, context) === undefined)
    return channel.request(apis.createTopics, body, timeoutMs, () => undefined)
  // The controller checks the client's permission and quota, so the broker needs neither to create topics.
  const { createTopics } = apis
  forwardBody(services, { ...context, apiVersion: createTopics.versions.max }, createTopics, body, () => undefined)
}

/** No topic is auto-created while this many requests to the controller are pending. */
const AUTO_CREATIONS_MAX = 100
/** The request has 16 bits for the replication factor, and the setting has 32. */
const REPLICAS_MAX = 32_767
