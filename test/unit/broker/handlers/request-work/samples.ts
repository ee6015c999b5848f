/** The values of requests that reach what `CrowdedBroker` has, by field name. Lists of primitives take the value of their type. */

import type { MetadataImage } from '../../../../../src/broker/metadata/image.ts'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'

export type Values = Readonly<Record<string, unknown>>

export function commonValues(image: MetadataImage): Values {
  const { brokerEpoch, logDirs } = image.broker(1)!
  return {
    string: 'orders',
    int8: 1,
    int32: 0,
    int64: 0,
    uuid: 'c2ltdWxhdGVkLWZvbGRlcg',
    name: 'orders',
    topic: 'orders',
    topicName: 'orders',
    topicId: image.topic('orders')!.id,
    timeoutMs: 1000,
    groupId: 'offsets',
    transactionalId: 'payments',
    v3AndBelowTransactionalId: 'payments',
    replicaId: -1,
    clusterId: 'c2ltdWxhdGVkLWNsdXN0ZQ',
    brokerId: 1,
    brokerEpoch,
    id: logDirs[0],
    validateOnly: true,
  }
}

const records = encodeBatch({ baseOffset: 0, records: [{ timestamp: 0, key: null, value: null }] }, crc32c)
const config = { resourceType: 2, resourceName: 'orders', name: 'retention.ms', value: '1000' }
const acl = { principal: 'User:ann', host: '*', operation: 3, permissionType: 3 }
const quorum = { topicName: '__cluster_metadata', name: '__cluster_metadata', voterId: 1 }
const joining = { memberId: 'member', memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [] }
const share = { groupId: 'share' }
const session = { ...share, memberId: 'member', maxBytes: 1000, maxRecords: 1, batchSize: 1, forgottenTopicsData: [] }
const state = { ...share, stateEpoch: 100, deliveryState: 2, deliveryCount: 1 }
const twice = (at: number): number => 2 * at

/** Every API whose request has a list. `error` is the first error of the response, if the sample cannot succeed on this node. */
export const SAMPLES: Readonly<Record<string, Values>> = {
  Produce: { transactionalId: null, acks: 1, records },
  Fetch: { sessionEpoch: -1, partitionMaxBytes: 100 },
  ListOffsets: { timestamp: -1 },
  Metadata: {},
  OffsetCommit: {},
  OffsetFetch: {},
  FindCoordinator: {},
  JoinGroup: {
    groupId: 'joined',
    sessionTimeoutMs: 1_800_000,
    rebalanceTimeoutMs: 1,
    protocolType: 'p',
    groupInstanceId: 'one',
  },
  LeaveGroup: { groupId: 'classic', error: 'UNKNOWN_MEMBER_ID' },
  SyncGroup: { groupId: 'classic', protocolType: 'p', protocolName: 'orders', error: 'UNKNOWN_MEMBER_ID' },
  DescribeGroups: { string: 'classic' },
  ListGroups: {},
  CreateTopics: { name: 'new', numPartitions: -1, replicationFactor: -1, int32: 1, configs: [] },
  DeleteTopics: { name: 'absent', topicId: undefined, string: 'absent', error: 'UNKNOWN_TOPIC_OR_PARTITION' },
  DeleteRecords: {},
  OffsetForLeaderEpoch: {},
  AddPartitionsToTxn: {},
  WriteTxnMarkers: { producerId: 5000 },
  TxnOffsetCommit: {},
  CreateAcls: { ...acl, resourceType: 2, resourceName: 'guarded', resourcePatternType: 3 },
  DeleteAcls: {
    ...acl,
    resourceTypeFilter: 1,
    patternTypeFilter: 1,
    resourceNameFilter: null,
    principalFilter: 'User:bob',
  },
  DescribeConfigs: { ...config, configurationKeys: null },
  AlterConfigs: config,
  AlterReplicaLogDirs: { error: 'LOG_DIR_NOT_FOUND' },
  DescribeLogDirs: {},
  CreatePartitions: { count: 1000, assignments: null },
  DeleteGroups: { string: 'classic', error: 'NON_EMPTY_GROUP' },
  ElectLeaders: { error: 'ELECTION_NOT_NEEDED' },
  IncrementalAlterConfigs: config,
  AlterPartitionReassignments: { int32: 1 },
  ListPartitionReassignments: {},
  OffsetDelete: {},
  DescribeClientQuotas: { entityType: 'user', match: 'ann' },
  AlterClientQuotas: { entityType: 'user', entityName: 'ann', key: 'producer_byte_rate', remove: true },
  DescribeUserScramCredentials: { error: 'RESOURCE_NOT_FOUND' },
  AlterUserScramCredentials: { mechanism: 1, iterations: 4096, error: 'RESOURCE_NOT_FOUND' },
  DescribeQuorum: quorum,
  UpdateFeatures: { feature: 'group.version', maxVersionLevel: 1 },
  DescribeProducers: {},
  DescribeTransactions: { string: 'payments' },
  ListTransactions: {},
  ConsumerGroupHeartbeat: { ...joining, groupId: 'consumers' },
  ConsumerGroupDescribe: { string: 'consumers' },
  ListConfigResources: { int8: 2 },
  DescribeTopicPartitions: {},
  ShareGroupHeartbeat: { ...joining, ...share },
  ShareGroupDescribe: { string: 'share' },
  ShareFetch: { ...session, acknowledgementBatches: [] },
  ShareAcknowledge: { ...session, memberId: 'stranger', shareSessionEpoch: -1, error: 'SHARE_SESSION_NOT_FOUND' },
  AddRaftVoter: { error: 'INVALID_REQUEST' },
  InitializeShareGroupState: { ...state, groupId: 'other' },
  ReadShareGroupState: state,
  WriteShareGroupState: { ...state, firstOffset: twice, lastOffset: twice },
  DeleteShareGroupState: { groupId: 'other' },
  ReadShareGroupStateSummary: state,
  DescribeShareGroupOffsets: share,
  AlterShareGroupOffsets: { groupId: 'idle' },
  DeleteShareGroupOffsets: { ...share, error: 'NON_EMPTY_GROUP' },
  Vote: { ...quorum, replicaId: 2, error: 'INVALID_REQUEST' },
  BeginQuorumEpoch: { ...quorum, error: 'FENCED_LEADER_EPOCH' },
  EndQuorumEpoch: { ...quorum, error: 'FENCED_LEADER_EPOCH' },
  AlterPartition: { int32: 1 },
  FetchSnapshot: { ...quorum, error: 'FENCED_LEADER_EPOCH' },
  BrokerRegistration: { brokerId: 7, error: 'INVALID_REGISTRATION' },
  BrokerHeartbeat: { currentMetadataOffset: 1_000_000 },
  ControllerRegistration: { controllerId: 7 },
  AssignReplicasToDirs: {},
  UpdateRaftVoter: { error: 'INVALID_REQUEST' },
}
