/**
 * The requests of tenants. A broker checks permissions first, so each gets an authorization error if it is denied. If it is allowed,
 * it changes nothing: it only reads, only validates, or names something that does not exist.
 */

import { ANY, aclOperation, aclPermissionType, aclResourceType } from '../../../protocol/acls.ts'
import { apis } from '../../../protocol/apis.ts'
import { RESOURCE_TOPIC } from '../../model/metadata/cluster-state.ts'
import { type RawRequest, rawRequest } from './raw-connection.ts'

/** What the requests of one visit refer to. */
export interface Target {
  /** A topic, group and transactional id that does not exist. */
  readonly name: string
  /** A topic of the workload. */
  readonly readable: string
  /** A valid batch. */
  readonly records: Uint8Array
  /** The fetch session of the connection. Both are 0 before it has one. */
  readonly sessionId: number
  readonly sessionEpoch: number
}

const FETCHED_BYTES = 1000
const timeoutMs = 1000
const producer = { producerId: 1_000_000, producerEpoch: 0 }
const member = { generationId: 1, memberId: 'nobody' }

export const anyAcl = {
  ...{ resourceTypeFilter: ANY, resourceNameFilter: null, patternTypeFilter: ANY },
  ...{ principalFilter: null, hostFilter: null, operation: ANY, permissionType: ANY },
}

function fetchOf(topic: string | undefined, more: object): RawRequest {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: FETCHED_BYTES }]
  const topics = topic === undefined ? [] : [{ topic, partitions }]
  return rawRequest(apis.fetch, { maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [], ...more }, 12)
}

export const probes: Readonly<Record<string, (target: Target) => RawRequest>> = {
  Produce: ({ name, records }) => {
    const topicData = [{ name, partitionData: [{ index: 0, records }] }]
    return rawRequest(apis.produce, { acks: 1, timeoutMs, topicData }, 9)
  },
  Fetch: ({ readable, sessionId, sessionEpoch }) =>
    fetchOf(sessionId === 0 ? readable : undefined, { sessionId, sessionEpoch }),
  FetchAsFollower: ({ name }) => fetchOf(name, { replicaId: 1 }),
  ListOffsets: ({ name }) =>
    rawRequest(apis.listOffsets, {
      replicaId: -1,
      topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
    }),
  Metadata: ({ name }) => rawRequest(apis.metadata, { topics: [{ name }], allowAutoTopicCreation: false }, 9),
  DeleteRecords: ({ name }) =>
    rawRequest(apis.deleteRecords, { topics: [{ name, partitions: [{ partitionIndex: 0, offset: 0 }] }], timeoutMs }),
  OffsetForLeaderEpoch: ({ name }) =>
    rawRequest(apis.offsetForLeaderEpoch, {
      topics: [{ topic: name, partitions: [{ partition: 0, leaderEpoch: 0 }] }],
    }),
  DescribeProducers: ({ name }) => rawRequest(apis.describeProducers, { topics: [{ name, partitionIndexes: [0] }] }),
  DescribeConfigs: ({ name }) =>
    rawRequest(apis.describeConfigs, {
      resources: [{ resourceType: RESOURCE_TOPIC, resourceName: name, configurationKeys: null }],
    }),
  OffsetCommit: ({ name }) => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }] }]
    return rawRequest(apis.offsetCommit, { groupId: name, topics }, 8)
  },
  OffsetFetch: ({ name }) => rawRequest(apis.offsetFetch, { groupId: name, topics: null }, 7),
  Heartbeat: ({ name }) => rawRequest(apis.heartbeat, { groupId: name, ...member }),
  SyncGroup: ({ name }) => rawRequest(apis.syncGroup, { groupId: name, ...member, assignments: [] }, 4),
  DescribeGroups: ({ name }) => rawRequest(apis.describeGroups, { groups: [name] }),
  DeleteGroups: ({ name }) => rawRequest(apis.deleteGroups, { groupsNames: [name] }),
  InitProducerId: ({ name }) => rawRequest(apis.initProducerId, { transactionalId: name, transactionTimeoutMs: 0 }),
  AddOffsetsToTxn: ({ name }) =>
    rawRequest(apis.addOffsetsToTxn, { transactionalId: name, ...producer, groupId: name }),
  EndTxn: ({ name }) => rawRequest(apis.endTxn, { transactionalId: name, ...producer, committed: false }),
  DescribeTransactions: ({ name }) => rawRequest(apis.describeTransactions, { transactionalIds: [name] }),
  DescribeAcls: () => rawRequest(apis.describeAcls, anyAcl),
  DescribeLogDirs: () => rawRequest(apis.describeLogDirs, { topics: [] }),
  DescribeClientQuotas: () => rawRequest(apis.describeClientQuotas, { components: [], strict: false }),
  DescribeUserScramCredentials: () => rawRequest(apis.describeUserScramCredentials, { users: null }),
  CreateTopics: ({ name }) => {
    const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
    return rawRequest(apis.createTopics, { topics, timeoutMs, validateOnly: true })
  },
  DeleteTopics: ({ name }) => rawRequest(apis.deleteTopics, { topicNames: [name], timeoutMs }, 5),
  CreatePartitions: ({ name }) =>
    rawRequest(apis.createPartitions, {
      topics: [{ name, count: 2, assignments: null }],
      timeoutMs,
      validateOnly: true,
    }),
  IncrementalAlterConfigs: ({ name }) => {
    const resources = [{ resourceType: RESOURCE_TOPIC, resourceName: name, configs: [] }]
    return rawRequest(apis.incrementalAlterConfigs, { resources, validateOnly: true })
  },
  ListPartitionReassignments: () => rawRequest(apis.listPartitionReassignments, { timeoutMs, topics: null }),
  CreateAcls: () => {
    const acl = {
      resourceType: aclResourceType.Topic,
      operation: aclOperation.Read,
      permissionType: aclPermissionType.Allow,
    }
    return rawRequest(apis.createAcls, {
      creations: [{ ...acl, resourceName: '', principal: 'User:nobody', host: '*' }],
    })
  },
  AlterClientQuotas: ({ name }) => {
    const entries = [{ entity: [{ entityType: 'user', entityName: name }], ops: [] }]
    return rawRequest(apis.alterClientQuotas, { entries, validateOnly: true })
  },
  AlterUserScramCredentials: ({ name }) =>
    rawRequest(apis.alterUserScramCredentials, { deletions: [{ name, mechanism: 1 }], upsertions: [] }),
}
