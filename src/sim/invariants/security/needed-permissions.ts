/**
 * The permissions that each API needs. The table states Kafka's rules, and shares nothing with the broker's handlers.
 * Source: Kafka documentation, Operations and Resources on Protocols; KIP-430, KIP-516, KIP-679, KIP-919, KIP-1037.
 */

import { aclOperation, CLUSTER_NAME } from '../../../protocol/acls.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE, ENDPOINT_TYPE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { operationsByType, type Permission } from '../../model/security/permissions.ts'

/** Any one of these permissions. A denial concerns the resource of the first, unless `about` names another. */
export type Need = readonly Permission[] & { readonly about?: Permission | undefined }

export interface Circumstances {
  readonly version: number
  /** Whether the response has one of these codes. Kafka reports some errors before it checks a permission. */
  has(...codes: readonly number[]): boolean
  /** All topics that ever existed. */
  readonly topicNames: ReadonlyMap<Uuid, string>
  readonly createsTopics: boolean
}

export interface Seen extends Circumstances {
  /** The resources that the node has had for the whole time of the request, so that a list must have them. */
  existing(type: Exclude<Permission['type'], 'Cluster'>): readonly string[]
}

interface Rule<Request = never, Response = never> {
  /** Whether the active controller decides, and not the node that receives the request. */
  readonly isForwarded?: boolean
  /** The request is denied, in whole or in part, unless its sender has all of these. */
  readonly needs?: (request: Request, given: Circumstances) => readonly Need[]
  /** What the contents of a response imply: the sender has the permission, or lacks it. */
  readonly shows?: (response: Response, given: Seen, request: Request) => readonly (readonly [Need, boolean])[]
}

type Operation = Permission['operation']
type Named = { readonly name?: string | null; readonly topic?: string; readonly topicId?: Uuid }
type Configs = { readonly resources: readonly { readonly resourceType: number; readonly resourceName: string }[] }

const on =
  (type: Permission['type']) =>
  (operation: Operation, name: string | null = CLUSTER_NAME): Need => [{ operation, type, name }]
const topic = on('Topic')
const group = on('Group')
const cluster = on('Cluster')
const transaction = on('TransactionalId')
/** By `ConfigResource.Type`. All other configs belong to the cluster. */
const configTypes: Readonly<Record<number, typeof topic>> = { 2: topic, 32: group }
const { NONE, INVALID_TOPIC_EXCEPTION, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION } = errorCode
const NO_COORDINATOR = [
  errorCode.NOT_COORDINATOR,
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
]

function topics(operation: Operation, all: readonly Named[] | null, given: Circumstances, or: Need = []): Need[] {
  const nameOf = (each: Named) => each.name || each.topic || (given.topicNames.get(each.topicId!) ?? '')
  return (all ?? []).map((each) => [...topic(operation, nameOf(each)), ...or])
}

const onTopics = (operation: Operation, or?: Need) => ({
  needs: (request: { readonly topics: readonly Named[] }, given: Circumstances) =>
    topics(operation, request.topics, given, or),
})
const onConfigs = (operation: Operation) => ({
  needs: ({ resources }: Configs) =>
    resources.map(
      ({ resourceType: type, resourceName: name }) => configTypes[type]?.(operation, name) ?? cluster(operation),
    ),
})
const onCluster = (operation: Operation) => ({ needs: () => [cluster(operation)] })
const forwarded = <Given>(rule: Given) => ({ ...rule, isForwarded: true })
const ofMembers = { needs: ({ groupId }: { readonly groupId: string }) => [group('Read', groupId)] }
const ofShareSessions = {
  needs: (request: { readonly groupId: string | null; readonly topics: readonly Named[] }, given: Circumstances) => [
    group('Read', request.groupId),
    // Probes name an unknown partition. It has no result if the session is missing or the fetch is throttled.
    ...topics('Read', given.has(TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION) ? request.topics : [], given),
  ],
}
const ofNodes = onCluster('ClusterAction')
const ofOperators = forwarded(onCluster('Alter'))
const held = (needs: readonly Need[]) => needs.map((need) => [need, true] as const)

/** The bits are negative unless they were requested. They are 0 for the cluster if the sender may not describe it. */
function operations(type: Permission['type'], bits: number, isRequested: boolean, name: string | null = CLUSTER_NAME) {
  if (bits < 0 && !isRequested) return []
  const listed = bits === 0 && type === 'Cluster' ? (['Describe'] as const) : operationsByType[type]
  const claims = listed.map((each) => [on(type)(each, name), (bits & (1 << aclOperation[each])) !== 0] as const)
  return bits > 0 ? [...claims, ...held([on(type)('Describe', name)])] : claims
}

/** Only a sender who may describe a topic learns that it does not exist. */
function described(
  all: readonly { errorCode: number; name: string | null; topicAuthorizedOperations: number }[],
  hasOperations: boolean,
) {
  return all
    .filter((each) =>
      [NONE, UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION].some((code) => code === each.errorCode),
    )
    .flatMap(({ name, topicAuthorizedOperations: bits }) => [
      ...held([topic('Describe', name)]),
      ...operations('Topic', bits, hasOperations, name),
    ])
}

/** A list of all resources omits only those that the sender may not describe. */
function omitted(
  type: Parameters<Seen['existing']>[0],
  listed: readonly (string | null)[],
  given: Seen,
  or: Need = [],
) {
  const names = given.existing(type).filter((name) => !listed.includes(name))
  return names.map((name): [Need, boolean] => [[...on(type)('Describe', name), ...or], false])
}

const namesOf = (all: readonly { readonly name: string | null }[]) => all.map(({ name }) => name)

/** An error of the group replaces the results of its topics. */
function sharedTopics(operation: Operation, all: readonly { topicName: string }[] | null, { has }: Circumstances) {
  const isRefused = has(...NO_COORDINATOR, errorCode.NON_EMPTY_GROUP, errorCode.GROUP_ID_NOT_FOUND)
  return (isRefused || all === null ? [] : all).map(({ topicName }) => topic(operation, topicName))
}

type Apis = typeof apis

const ofHeartbeats: Rule<Decoded<Apis['shareGroupHeartbeat']['request']>, unknown> = {
  needs: ({ groupId, subscribedTopicNames: names }) => [
    group('Read', groupId),
    ...(names ?? []).map((name) => topic('Describe', name)),
  ],
}

const ofDescriptions: Rule<
  Decoded<Apis['shareGroupDescribe']['request']>,
  Decoded<Apis['shareGroupDescribe']['response']>
> = {
  // A denial does not say which of the assigned topics is hidden.
  needs: ({ groupIds }, { has, topicNames }) => [
    ...groupIds.map((id) => group('Describe', id)),
    ...(has(TOPIC_AUTHORIZATION_FAILED) ? [...topicNames.values()] : []).map((name) => topic('Describe', name)),
  ],
  shows: ({ groups }, given, { includeAuthorizedOperations: isAsked }) =>
    groups.flatMap(({ groupId, errorCode: code, members, authorizedOperations }) => [
      ...members.flatMap(({ assignment }) => held(topics('Describe', assignment.topicPartitions, given))),
      ...operations('Group', authorizedOperations, isAsked && code === NONE, groupId),
    ]),
}

const rules: { readonly [Name in keyof Apis]: Rule<Decoded<Apis[Name]['request']>, Decoded<Apis[Name]['response']>> } =
  {
    apiVersions: {},
    saslHandshake: {},
    saslAuthenticate: {},
    getTelemetrySubscriptions: {},
    pushTelemetry: {},

    produce: {
      needs: ({ transactionalId: id, topicData }, given) => [
        ...(id === null ? [] : [transaction('Write', id)]),
        ...topics('Write', topicData, given),
      ],
    },
    fetch: {
      needs(request, given) {
        // Only the fetches of the metadata log name the cluster.
        if (request.clusterId !== null) return ofNodes.needs()
        const reads = topics('Read', request.topics, given)
        if (Math.max(request.replicaId, request.replicaState.replicaId) < 0) return reads
        return reads.map(([about]) => Object.assign(cluster('ClusterAction'), { about }))
      },
    },
    listOffsets: onTopics('Describe'),
    deleteRecords: onTopics('Delete'),
    offsetForLeaderEpoch: onTopics('Describe', cluster('ClusterAction')),
    describeProducers: onTopics('Read'),
    metadata: {
      // Tenants allow the creation only of topics that do not exist.
      needs: ({ topics: asked, allowAutoTopicCreation }, given) => [
        ...topics('Describe', asked, given),
        ...topics('Create', allowAutoTopicCreation && given.createsTopics ? asked : [], given, cluster('Create')),
      ],
      shows: (response, given, request) => [
        ...described(response.topics, request.includeTopicAuthorizedOperations),
        ...operations('Cluster', response.clusterAuthorizedOperations, request.includeClusterAuthorizedOperations),
        ...(request.topics === null ? omitted('Topic', namesOf(response.topics), given) : []),
      ],
    },
    describeTopicPartitions: {
      ...onTopics('Describe'),
      shows: ({ topics: all, nextCursor }, given, request) => [
        ...described(all, true),
        ...(request.topics.length === 0 && nextCursor === null ? omitted('Topic', namesOf(all), given) : []),
      ],
    },
    createTopics: {
      ...forwarded(onTopics('Create', cluster('Create'))),
      shows: (response, { version }) =>
        response.topics
          .filter((each) => version >= 5 && each.errorCode === NONE)
          .map(({ name, configs }) => [topic('DescribeConfigs', name), Boolean(configs?.length)]),
    },
    deleteTopics: {
      isForwarded: true,
      // Whoever may describe a topic learns that it does not exist.
      needs(request, given) {
        const asked = [...request.topics, ...request.topicNames.map((name) => ({ name }))]
        const named = asked.filter(({ name }) => name)
        const existing = given.has(UNKNOWN_TOPIC_OR_PARTITION) ? [] : asked
        return [
          ...topics('Describe', named, given, cluster('Delete')),
          ...topics('Delete', existing, given, cluster('Delete')),
        ]
      },
    },
    createPartitions: forwarded(onTopics('Alter')),
    describeConfigs: onConfigs('DescribeConfigs'),
    alterConfigs: forwarded(onConfigs('AlterConfigs')),
    incrementalAlterConfigs: forwarded(onConfigs('AlterConfigs')),

    findCoordinator: {
      needs: ({ key, keyType, coordinatorKeys }) =>
        keyType === COORDINATOR_KEY_TYPE.share
          ? ofNodes.needs()
          : (key ? [key] : coordinatorKeys).map((id) =>
              (keyType === COORDINATOR_KEY_TYPE.group ? group : transaction)('Describe', id),
            ),
    },
    shareFetch: ofShareSessions,
    shareAcknowledge: ofShareSessions,
    joinGroup: ofMembers,
    syncGroup: ofMembers,
    heartbeat: ofMembers,
    leaveGroup: ofMembers,
    consumerGroupHeartbeat: ofHeartbeats,
    shareGroupHeartbeat: ofHeartbeats,
    offsetCommit: {
      needs: (request, given) => [...ofMembers.needs(request), ...topics('Read', request.topics, given)],
    },
    offsetFetch: {
      needs: (request, given) =>
        (request.groupId ? [request] : request.groups).flatMap((each) => [
          group('Describe', each.groupId),
          ...topics('Describe', given.has(...NO_COORDINATOR) ? [] : each.topics, given),
        ]),
      shows(response, given) {
        const all = [...response.topics, ...response.groups.flatMap((each) => each.topics)]
        const committed = all.filter(({ partitions }) => partitions.some((each) => each.committedOffset >= 0))
        return held(topics('Describe', committed, given))
      },
    },
    offsetDelete: {
      needs: (request, given) => [
        group('Delete', request.groupId),
        ...topics(
          'Read',
          given.has(TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION) ? request.topics : [],
          given,
        ),
      ],
    },
    deleteGroups: { needs: ({ groupsNames }) => groupsNames.map((id) => group('Delete', id)) },
    listGroups: {
      // Tenants use no filters.
      shows({ errorCode: code, groups }, given) {
        const ids = groups.map(({ groupId }) => groupId)
        return [
          ...held(ids.map((id) => [...group('Describe', id), ...cluster('Describe')])),
          ...(code === NONE ? omitted('Group', ids, given, cluster('Describe')) : []),
        ]
      },
    },
    describeGroups: {
      needs: ({ groups }) => groups.map((id) => group('Describe', id)),
      shows: ({ groups }, _, { includeAuthorizedOperations: isAsked }) =>
        groups.flatMap((each) =>
          operations('Group', each.authorizedOperations, isAsked && each.errorCode === NONE, each.groupId),
        ),
    },
    consumerGroupDescribe: ofDescriptions,
    shareGroupDescribe: ofDescriptions,
    describeShareGroupOffsets: {
      needs: ({ groups }, given) =>
        groups.flatMap((each) => [group('Describe', each.groupId), ...sharedTopics('Describe', each.topics, given)]),
    },
    alterShareGroupOffsets: {
      needs: (request, given) => [group('Read', request.groupId), ...sharedTopics('Read', request.topics, given)],
    },
    deleteShareGroupOffsets: {
      needs: (request, given) => [group('Delete', request.groupId), ...sharedTopics('Read', request.topics, given)],
    },
    initializeShareGroupState: ofNodes,
    readShareGroupState: ofNodes,
    writeShareGroupState: ofNodes,
    deleteShareGroupState: ofNodes,
    readShareGroupStateSummary: ofNodes,

    initProducerId: {
      needs: ({ transactionalId: id }) => [
        id === null ? [...cluster('IdempotentWrite'), ...topic('Write', null)] : transaction('Write', id),
      ],
    },
    addPartitionsToTxn: {
      needs: ({ v3AndBelowTransactionalId: id, v3AndBelowTopics: asked }, given) =>
        given.version >= 4 ? ofNodes.needs() : [transaction('Write', id), ...topics('Write', asked, given)],
    },
    addOffsetsToTxn: {
      needs: (request) => [transaction('Write', request.transactionalId), ...ofMembers.needs(request)],
    },
    txnOffsetCommit: {
      needs: (request, given) => [
        transaction('Write', request.transactionalId),
        ...ofMembers.needs(request),
        ...topics('Read', request.topics, given),
      ],
    },
    endTxn: { needs: ({ transactionalId }) => [transaction('Write', transactionalId)] },
    writeTxnMarkers: { needs: () => [[...cluster('ClusterAction'), ...cluster('Alter')]] },
    describeTransactions: {
      needs: ({ transactionalIds }) => transactionalIds.map((id) => transaction('Describe', id)),
      shows: ({ transactionStates: all }, given) => held(all.flatMap((each) => topics('Describe', each.topics, given))),
    },
    listTransactions: {
      shows({ errorCode: code, transactionStates }, given) {
        const ids = transactionStates.map(({ transactionalId }) => transactionalId)
        return [
          ...held(ids.map((id) => transaction('Describe', id))),
          ...(code === NONE ? omitted('TransactionalId', ids, given) : []),
        ]
      },
    },

    describeCluster: {
      needs: ({ endpointType }) => (endpointType === ENDPOINT_TYPE.controllers ? [cluster('Alter')] : []),
      shows: (response, _, { includeClusterAuthorizedOperations: isAsked }) =>
        operations('Cluster', response.clusterAuthorizedOperations, isAsked && response.errorCode === NONE),
    },
    describeAcls: onCluster('Describe'),
    describeLogDirs: onCluster('Describe'),
    describeUserScramCredentials: onCluster('Describe'),
    describeClientQuotas: onCluster('DescribeConfigs'),
    listConfigResources: onCluster('DescribeConfigs'),
    alterReplicaLogDirs: onCluster('Alter'),
    describeQuorum: forwarded(onCluster('Describe')),
    listPartitionReassignments: forwarded(onCluster('Describe')),
    alterClientQuotas: forwarded(onCluster('AlterConfigs')),
    createAcls: ofOperators,
    deleteAcls: ofOperators,
    alterUserScramCredentials: ofOperators,
    alterPartitionReassignments: ofOperators,
    electLeaders: ofOperators,
    addRaftVoter: ofOperators,
    removeRaftVoter: ofOperators,
    updateFeatures: ofOperators,
    unregisterBroker: ofOperators,
    unregisterController: ofOperators,

    vote: ofNodes,
    updateRaftVoter: ofNodes,
    beginQuorumEpoch: ofNodes,
    endQuorumEpoch: ofNodes,
    fetchSnapshot: ofNodes,
    envelope: ofNodes,
    brokerRegistration: ofNodes,
    brokerHeartbeat: ofNodes,
    controllerRegistration: ofNodes,
    alterPartition: ofNodes,
    allocateProducerIds: ofNodes,
    assignReplicasToDirs: ofNodes,
  }

export const neededPermissions: ReadonlyMap<Api, Rule> = new Map(
  Object.entries(rules).map(([name, rule]) => [apis[name as keyof Apis], rule]),
)
