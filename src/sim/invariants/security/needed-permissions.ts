/**
 * The permissions that the requests of tenants need. Each of these requests names one resource of a type. The table is written from
 * Kafka's, and not from the declarations of the broker's handlers.
 * Source: Kafka documentation, Operations and Resources on Protocols.
 */

import { CLUSTER_NAME } from '../../../protocol/acls.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import type { Decoded, Message } from '../../../protocol/schema.ts'
import type { Permission } from '../../model/security/permissions.ts'

/** A request needs all permissions of at least one of these lists. */
export type Alternatives = readonly (readonly Permission[])[]

interface Needs {
  /** Whether the active controller decides, and not the broker that receives the request. */
  readonly isForwarded: boolean
  of(request: unknown): Alternatives
}

const on =
  (type: Permission['type']) =>
  (operation: Permission['operation'], name: string | null = CLUSTER_NAME): Permission => ({
    operation,
    type,
    name: name ?? '',
  })
const [topic, group, cluster, transaction] = [on('Topic'), on('Group'), on('Cluster'), on('TransactionalId')]

function local<Request extends Message>(
  api: Api<Request, Message>,
  of: (request: Decoded<Request>) => Alternatives,
): [number, Needs] {
  return [api.key, { isForwarded: false, of: of as Needs['of'] }]
}

const forwarded: typeof local = (api, of) => [api.key, { isForwarded: true, of: of as Needs['of'] }]

/** By API key. */
export const neededPermissions: ReadonlyMap<number, Needs> = new Map([
  local(apis.produce, ({ topicData }) => [[topic('Write', topicData[0]!.name)]]),
  local(apis.fetch, ({ replicaId, topics }) => [
    [replicaId < 0 ? topic('Read', topics[0]!.topic) : cluster('ClusterAction')],
  ]),
  local(apis.listOffsets, ({ topics }) => [[topic('Describe', topics[0]!.name)]]),
  local(apis.metadata, ({ topics }) => [[topic('Describe', topics![0]!.name)]]),
  local(apis.deleteRecords, ({ topics }) => [[topic('Delete', topics[0]!.name)]]),
  local(apis.offsetForLeaderEpoch, ({ topics }) => [[topic('Describe', topics[0]!.topic)], [cluster('ClusterAction')]]),
  local(apis.describeProducers, ({ topics }) => [[topic('Read', topics[0]!.name)]]),
  local(apis.describeConfigs, ({ resources }) => [[topic('DescribeConfigs', resources[0]!.resourceName)]]),
  local(apis.offsetCommit, ({ groupId, topics }) => [[group('Read', groupId), topic('Read', topics[0]!.name)]]),
  local(apis.offsetFetch, ({ groupId }) => [[group('Describe', groupId)]]),
  local(apis.heartbeat, ({ groupId }) => [[group('Read', groupId)]]),
  local(apis.syncGroup, ({ groupId }) => [[group('Read', groupId)]]),
  local(apis.describeGroups, ({ groups }) => [[group('Describe', groups[0])]]),
  local(apis.deleteGroups, ({ groupsNames }) => [[group('Delete', groupsNames[0])]]),
  local(apis.initProducerId, ({ transactionalId }) => [[transaction('Write', transactionalId)]]),
  local(apis.addOffsetsToTxn, ({ transactionalId, groupId }) => [
    [transaction('Write', transactionalId), group('Read', groupId)],
  ]),
  local(apis.endTxn, ({ transactionalId }) => [[transaction('Write', transactionalId)]]),
  local(apis.describeTransactions, ({ transactionalIds }) => [[transaction('Describe', transactionalIds[0])]]),
  local(apis.describeAcls, () => [[cluster('Describe')]]),
  local(apis.describeLogDirs, () => [[cluster('Describe')]]),
  local(apis.describeClientQuotas, () => [[cluster('DescribeConfigs')]]),
  local(apis.describeUserScramCredentials, () => [[cluster('Describe')]]),
  forwarded(apis.createTopics, ({ topics }) => [[topic('Create', topics[0]!.name)], [cluster('Create')]]),
  // Whoever may describe a topic learns that it does not exist.
  forwarded(apis.deleteTopics, ({ topicNames: [name] }) => [[topic('Describe', name)], [cluster('Delete')]]),
  forwarded(apis.createPartitions, ({ topics }) => [[topic('Alter', topics[0]!.name)]]),
  forwarded(apis.incrementalAlterConfigs, ({ resources }) => [[topic('AlterConfigs', resources[0]!.resourceName)]]),
  forwarded(apis.listPartitionReassignments, () => [[cluster('Describe')]]),
  forwarded(apis.createAcls, () => [[cluster('Alter')]]),
  forwarded(apis.alterClientQuotas, () => [[cluster('AlterConfigs')]]),
  forwarded(apis.alterUserScramCredentials, () => [[cluster('Alter')]]),
])
