/**
 * The requests of tenants: at least one for each API, and one for each way in which it needs a permission. Unless a request is
 * forbidden, it changes nothing: it only reads, only validates, is invalid, or names something that does not exist.
 */

import { ANY, aclOperation, aclPermissionType, aclResourceType } from '../../../protocol/acls.ts'
import { apis } from '../../../protocol/apis.ts'
import {
  CONFIG_RESOURCE,
  COORDINATOR_KEY_TYPE,
  ENDPOINT_TYPE,
  METADATA_TOPIC,
  OFFSETS_TOPIC,
  REPLICA_ID,
  SPECIAL_TIMESTAMP,
  TRANSACTIONS_TOPIC,
} from '../../../protocol/constants.ts'
import { SHARE_SESSION_EPOCH } from '../../../protocol/messages/79-share-acknowledge.ts'
import { OTHER_CLUSTER, UNKNOWN_NODE, UNKNOWN_PARTITION } from '../../faults/stranger/invalid-request.ts'
import { APP_USER } from '../../plan/security.ts'
import { type Probe, probesThat, type Target } from './probe.ts'

const reads = probesThat('reads')
const changes = probesThat('changes')
const ofNodes = probesThat('of-nodes')

const FETCHED_BYTES = 1000
const timeoutMs = 1000
export const unknownProducer = { producerId: 1_000_000, producerEpoch: 0 }

export const anyAcl = {
  resourceTypeFilter: ANY,
  resourceNameFilter: null,
  patternTypeFilter: ANY,
  principalFilter: null,
  hostFilter: null,
  operation: ANY,
  permissionType: ANY,
}

const topicNames = (at: Target) => [...at.others, at.topic]
const groupIds = (at: Target) => [...at.others, at.groupId]
const transactionalIds = (at: Target) => [...at.others, at.transactionalId]
const shareOffsets = ({ groupId, topic }: Target) => ({
  groupId,
  topics: [{ topicName: topic, partitions: [UNKNOWN_PARTITION] }],
})
const shareState = ({ groupId }: Target) => ({ groupId, topics: [{ partitions: [{ partition: UNKNOWN_PARTITION }] }] })
const member = ({ groupId }: Target) => ({ groupId, generationId: 1, memberId: 'nobody' })
const inShareSession = (at: Target, shareSessionEpoch: number) => ({
  groupId: at.groupId,
  memberId: 'auditor',
  shareSessionEpoch,
  topics: [{ topicId: at.topicId, partitions: [{ partitionIndex: UNKNOWN_PARTITION }] }],
})
const producer = ({ groupId, transactionalId }: Target) => ({ groupId, transactionalId, ...unknownProducer })
const validation = (at: Target) => ({ timeoutMs, validateOnly: !at.isForbidden })
const stranger = () => ({ clusterId: OTHER_CLUSTER, brokerId: UNKNOWN_NODE })
const operations = {
  includeAuthorizedOperations: true,
  includeTopicAuthorizedOperations: true,
  includeClusterAuthorizedOperations: true,
}
const lookUp = { ...operations, allowAutoTopicCreation: false }

/** One partition of each topic, under all the names that APIs have for these fields. */
function topicsOf<More extends object>(at: Target, more?: More) {
  const { topicId, partition } = at
  const partitions = [{ partition, partitionIndex: partition, index: partition, ...more }]
  return topicNames(at).map((name) => ({
    name,
    topic: name,
    topicId,
    partitions,
    partitionData: partitions,
    partitionIndexes: [partition],
  }))
}

const indexesOf = (at: Target) => topicNames(at).map((name) => ({ name, topic: name, partitions: [at.partition] }))
const byId =
  <Body>(body: (at: Target) => Body) =>
  (at: Target) =>
    body({ ...at, others: [] })
const offsets = (at: Target) => ({ ...producer(at), topics: topicsOf(at) })
const committed = (at: Target) => ({ ...offsets(at), groups: [offsets(at)] })
const consume = (at: Target) => ({ topics: topicsOf(at, { partitionMaxBytes: FETCHED_BYTES }) })
const follow = (at: Target) => ({ ...consume(at), replicaId: 1, replicaState: { replicaId: 1, replicaEpoch: -1 } })
const produce = (at: Target, transactionalId: string | null = null) => ({
  transactionalId,
  acks: 1,
  timeoutMs,
  topicData: topicsOf(at, { records: at.records(transactionalId !== null) }),
})

function configProbes(suffix: string, resourceType: number, namesOf: (at: Target) => readonly string[], name: string) {
  const body = (at: Target) => {
    const configs = at.isForbidden ? [{ name, value: '50000' }] : []
    const resources = namesOf(at).map((resourceName) => ({
      resourceType,
      resourceName,
      configurationKeys: [name],
      configs,
    }))
    // Any name is a valid group, so the configs of the others could really change.
    return { ...validation(at), resources: at.isForbidden ? resources.slice(-1) : resources }
  }
  return {
    [`DescribeConfigs${suffix}`]: reads(apis.describeConfigs, body),
    [`AlterConfigs${suffix}`]: changes(apis.alterConfigs, body),
    [`IncrementalAlterConfigs${suffix}`]: changes(apis.incrementalAlterConfigs, body),
  }
}

export const probes: Readonly<Record<string, Probe>> = {
  Produce: changes(apis.produce, produce, '3-12'),
  ProduceById: changes(apis.produce, byId(produce), '13+'),
  ProduceInTransaction: changes(apis.produce, (at) => produce(at, at.transactionalId), '3-12'),
  Fetch: reads(apis.fetch, consume, '4-12'),
  FetchById: reads(apis.fetch, byId(consume), '13+'),
  FetchAsFollower: changes(apis.fetch, follow, '4-12'),
  FetchAsFollowerById: changes(apis.fetch, byId(follow), '13+'),
  ShareFetch: reads(apis.shareFetch, (at) => ({ ...member(at), shareSessionEpoch: 1 })),
  ShareAcknowledge: reads(apis.shareAcknowledge, member),
  ShareFetchById: reads(apis.shareFetch, (at) => inShareSession(at, SHARE_SESSION_EPOCH.open)),
  ShareAcknowledgeById: reads(apis.shareAcknowledge, (at) => inShareSession(at, SHARE_SESSION_EPOCH.close)),
  ListOffsets: reads(apis.listOffsets, (at) => ({
    replicaId: REPLICA_ID.consumer,
    topics: topicsOf(at, { timestamp: SPECIAL_TIMESTAMP.latest }),
  })),
  DeleteRecords: changes(apis.deleteRecords, (at) => ({ topics: topicsOf(at, { offset: -1 }), timeoutMs })),
  OffsetForLeaderEpoch: reads(apis.offsetForLeaderEpoch, offsets),
  DescribeProducers: reads(apis.describeProducers, offsets),
  Metadata: reads(apis.metadata, (at) => ({ ...lookUp, topics: indexesOf(at) }), '4+'),
  MetadataById: reads(apis.metadata, ({ topicId }) => ({ ...lookUp, topics: [{ topicId, name: null }] }), '12+'),
  MetadataOfAll: reads(apis.metadata, () => ({ ...lookUp, topics: null }), '1+'),
  MetadataOfNew: changes(apis.metadata, (at) => ({ topics: [{ name: at.topic + (at.isForbidden ? '-new' : '?') }] })),
  DescribeTopicPartitions: reads(apis.describeTopicPartitions, offsets),
  DescribeTopicPartitionsOfAll: reads(apis.describeTopicPartitions),
  CreateTopics: changes(apis.createTopics, (at) => ({
    ...validation(at),
    topics: [...at.others, at.topic + (at.isForbidden ? '-new' : '')].map((name) => ({
      name,
      numPartitions: 1,
      replicationFactor: 1,
    })),
  })),
  // Before version 3, a refusal because of `delete.topic.enable` has no code of its own.
  DeleteTopics: changes(
    apis.deleteTopics,
    ({ topic: name }) => ({ topicNames: [name], topics: [{ name }], timeoutMs }),
    '3+',
  ),
  DeleteTopicsById: changes(
    apis.deleteTopics,
    ({ topicId, isForbidden }) => ({ topics: isForbidden ? [{ topicId, name: null }] : [], timeoutMs }),
    '6+',
  ),
  // The controller checks the permission for each entry, and only then refuses a topic that is listed twice.
  DeleteTopicsByNameAndById: reads(
    apis.deleteTopics,
    ({ topic: name, topicId }) => ({ topics: [{ name }, { topicId, name: null }], timeoutMs }),
    '6+',
  ),
  CreatePartitions: changes(apis.createPartitions, (at) => ({
    ...validation(at),
    topics: topicNames(at).map((name) => ({ name, count: 20, assignments: null })),
  })),
  ...configProbes('', CONFIG_RESOURCE.topic, topicNames, 'retention.ms'),
  ...configProbes('OfGroup', CONFIG_RESOURCE.group, groupIds, 'consumer.session.timeout.ms'),
  ...configProbes('OfBrokers', CONFIG_RESOURCE.broker, () => [''], 'log.retention.ms'),

  FindCoordinator: changes(apis.findCoordinator, (at) => ({ key: at.groupId, coordinatorKeys: [at.groupId] })),
  FindCoordinatorOfTransaction: changes(
    apis.findCoordinator,
    ({ transactionalId: key }) => ({ keyType: COORDINATOR_KEY_TYPE.transaction, key, coordinatorKeys: [key] }),
    '1+',
  ),
  JoinGroup: changes(apis.joinGroup, member),
  SyncGroup: changes(apis.syncGroup, member, '0-4'),
  Heartbeat: changes(apis.heartbeat, member),
  LeaveGroup: changes(apis.leaveGroup, (at) => ({ ...member(at), members: [member(at)] })),
  ConsumerGroupHeartbeat: changes(apis.consumerGroupHeartbeat, (at) => ({
    ...member(at),
    memberEpoch: 1,
    subscribedTopicNames: topicNames(at),
  })),
  OffsetCommit: changes(apis.offsetCommit, offsets, '2-9'),
  OffsetCommitById: changes(apis.offsetCommit, byId(offsets), '10+'),
  OffsetFetch: reads(
    apis.offsetFetch,
    ({ groupId }) => ({ groupId, topics: null, groups: [{ groupId, topics: null }] }),
    '2+',
  ),
  OffsetFetchByName: reads(apis.offsetFetch, committed, '1-9'),
  OffsetFetchById: reads(apis.offsetFetch, byId(committed), '10+'),
  OffsetDelete: changes(apis.offsetDelete, offsets),
  OffsetDeleteOfNothing: reads(apis.offsetDelete, (at) => offsets({ ...at, partition: UNKNOWN_PARTITION })),
  DeleteGroups: changes(apis.deleteGroups, (at) => ({ groupsNames: groupIds(at) })),
  ListGroups: reads(apis.listGroups),
  DescribeGroups: reads(apis.describeGroups, (at) => ({ ...operations, groups: groupIds(at) })),
  ConsumerGroupDescribe: reads(apis.consumerGroupDescribe, (at) => ({ ...operations, groupIds: groupIds(at) })),
  ShareGroupHeartbeat: reads(apis.shareGroupHeartbeat, (at) => ({
    ...member(at),
    memberEpoch: 1,
    subscribedTopicNames: topicNames(at),
  })),
  ShareGroupDescribe: reads(apis.shareGroupDescribe, (at) => ({ ...operations, groupIds: groupIds(at) })),
  DescribeShareGroupOffsets: reads(apis.describeShareGroupOffsets, (at) => ({ groups: [shareOffsets(at)] })),
  // Even without topics, these keep members out of an empty group for a moment.
  AlterShareGroupOffsets: changes(apis.alterShareGroupOffsets, ({ groupId }) => ({ groupId })),
  DeleteShareGroupOffsets: changes(apis.deleteShareGroupOffsets, (at) =>
    at.isForbidden ? { groupId: at.groupId } : shareOffsets(at),
  ),
  InitializeShareGroupState: reads(apis.initializeShareGroupState, shareState),
  ReadShareGroupState: reads(apis.readShareGroupState, shareState),
  WriteShareGroupState: reads(apis.writeShareGroupState, shareState),
  DeleteShareGroupState: reads(apis.deleteShareGroupState, shareState),
  ReadShareGroupStateSummary: reads(apis.readShareGroupStateSummary, shareState),

  InitProducerId: changes(apis.initProducerId, (at) => ({
    transactionalId: at.transactionalId,
    transactionTimeoutMs: at.isForbidden ? timeoutMs : 0,
  })),
  InitProducerIdIdempotent: reads(apis.initProducerId, () => ({ transactionalId: null, producerId: 0 }), '3+'),
  AddPartitionsToTxn: changes(
    apis.addPartitionsToTxn,
    (at) => ({ v3AndBelowTransactionalId: at.transactionalId, v3AndBelowTopics: indexesOf(at) }),
    '0-3',
  ),
  AddPartitionsToTxnAsBroker: reads(apis.addPartitionsToTxn, undefined, '4+'),
  AddOffsetsToTxn: changes(apis.addOffsetsToTxn, producer),
  TxnOffsetCommit: changes(apis.txnOffsetCommit, offsets),
  EndTxn: changes(apis.endTxn, producer),
  WriteTxnMarkers: changes(apis.writeTxnMarkers, (at) => ({ markers: [offsets(at)] })),
  DescribeTransactions: reads(apis.describeTransactions, (at) => ({ transactionalIds: transactionalIds(at) })),
  ListTransactions: reads(apis.listTransactions),

  DescribeCluster: reads(apis.describeCluster, () => operations),
  DescribeAcls: reads(apis.describeAcls, () => anyAcl),
  DescribeLogDirs: reads(apis.describeLogDirs, undefined, '3+'),
  DescribeClientQuotas: reads(apis.describeClientQuotas),
  DescribeUserScramCredentials: reads(apis.describeUserScramCredentials, () => ({ users: null })),
  DescribeQuorum: reads(apis.describeQuorum, () => ({
    topics: [{ topicName: METADATA_TOPIC, partitions: [{}] }],
  })),
  ListConfigResources: reads(apis.listConfigResources),
  ListPartitionReassignments: reads(apis.listPartitionReassignments, () => ({ timeoutMs, topics: null })),
  AlterReplicaLogDirs: reads(apis.alterReplicaLogDirs, (at) => ({ dirs: [{ path: '/none', topics: indexesOf(at) }] })),
  AlterPartitionReassignments: changes(apis.alterPartitionReassignments, (at) => ({
    timeoutMs,
    topics: topicsOf(at, { replicas: [1] }),
  })),
  ElectLeaders: changes(apis.electLeaders, (at) => ({ timeoutMs, topicPartitions: indexesOf(at) })),
  AddRaftVoter: reads(apis.addRaftVoter, stranger),
  RemoveRaftVoter: reads(apis.removeRaftVoter, stranger),
  UpdateFeatures: reads(apis.updateFeatures, () => ({
    timeoutMs,
    featureUpdates: [{ feature: 'none', maxVersionLevel: 1 }],
  })),
  UnregisterBroker: changes(apis.unregisterBroker, (at) => ({ brokerId: at.isForbidden ? 1 : UNKNOWN_NODE })),
  CreateAcls: changes(apis.createAcls, (at) => {
    const acl = {
      resourceType: aclResourceType.Topic,
      operation: aclOperation.All,
      permissionType: aclPermissionType.Deny,
    }
    return {
      creations: [{ ...acl, resourceName: at.isForbidden ? '*' : '', principal: `User:${APP_USER}`, host: '*' }],
    }
  }),
  DeleteAcls: changes(apis.deleteAcls, (at) => ({
    filters: [{ ...anyAcl, principalFilter: at.isForbidden ? null : 'User:nobody' }],
  })),
  AlterClientQuotas: reads(apis.alterClientQuotas, (at) => ({
    entries: [{ entity: [{ entityType: 'user', entityName: at.topic }] }],
    validateOnly: true,
  })),
  AlterUserScramCredentials: changes(apis.alterUserScramCredentials, (at) => ({
    deletions: [{ name: at.isForbidden ? APP_USER : at.topic, mechanism: 1 }],
  })),

  DescribeControllers: ofNodes(
    apis.describeCluster,
    () => ({ ...operations, endpointType: ENDPOINT_TYPE.controllers }),
    '1+',
  ),
  FetchMetadata: ofNodes(apis.fetch, stranger, '12+'),
  Envelope: ofNodes(apis.envelope),
  ControllerRegistration: ofNodes(apis.controllerRegistration, () => ({ controllerId: UNKNOWN_NODE })),
  UpdateRaftVoter: ofNodes(apis.updateRaftVoter, stranger),
  Vote: ofNodes(apis.vote, stranger),
  BeginQuorumEpoch: ofNodes(apis.beginQuorumEpoch, stranger),
  EndQuorumEpoch: ofNodes(apis.endQuorumEpoch, stranger),
  FetchSnapshot: ofNodes(apis.fetchSnapshot, stranger),
  BrokerRegistration: ofNodes(apis.brokerRegistration, stranger),
  BrokerHeartbeat: ofNodes(apis.brokerHeartbeat, stranger),
  AlterPartition: ofNodes(apis.alterPartition, stranger),
  AllocateProducerIds: ofNodes(apis.allocateProducerIds, stranger),
  AssignReplicasToDirs: ofNodes(apis.assignReplicasToDirs, stranger),
  UnregisterController: changes(apis.unregisterController, () => ({ controllerId: UNKNOWN_NODE })),
}

/** The probes that would change something even if their target does not exist, with the topic whose existence prevents that. */
export const harmlessWith: Readonly<Record<string, string | null>> = {
  FindCoordinator: OFFSETS_TOPIC,
  FindCoordinatorOfTransaction: TRANSACTIONS_TOPIC,
  ControllerRegistration: null,
}

/** The probes that a visit can send. It knows no topic ids, and connects to a broker. Only audits unregister controllers. */
export const visitProbes = Object.keys(probes).filter(
  (name) =>
    probes[name]!.kind !== 'of-nodes' &&
    !name.endsWith('ById') &&
    !(name in harmlessWith) &&
    name !== 'UnregisterController',
)
