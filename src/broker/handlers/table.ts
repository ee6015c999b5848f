/**
 * The supported APIs of each kind of listener, ordered by key. Other APIs are neither advertised nor handled.
 *
 * A broker listener also accepts requests that only the active controller can handle, and forwards them
 * (`isForwarded`).
 */

import { handleProduce } from './00-produce.ts'
import { handleFetch } from './01-fetch.ts'
import { handleFetchMetadataLog } from './01-fetch-metadata-log.ts'
import { handleListOffsets } from './02-list-offsets.ts'
import { handleMetadata } from './03-metadata.ts'
import { handleOffsetCommit } from './08-offset-commit.ts'
import { handleOffsetFetch } from './09-offset-fetch.ts'
import { handleFindCoordinator } from './10-find-coordinator.ts'
import { handleJoinGroup } from './11-join-group.ts'
import { handleHeartbeat } from './12-heartbeat.ts'
import { handleLeaveGroup } from './13-leave-group.ts'
import { handleSyncGroup } from './14-sync-group.ts'
import { handleDescribeGroups } from './15-describe-groups.ts'
import { handleListGroups } from './16-list-groups.ts'
import { saslHandlers } from './17-sasl.ts'
import { apiVersionsHandler } from './18-api-versions.ts'
import { handleCreateTopics } from './19-create-topics.ts'
import { handleDeleteTopics } from './20-delete-topics.ts'
import { handleDeleteRecords } from './21-delete-records.ts'
import { handleInitProducerId } from './22-init-producer-id.ts'
import { handleOffsetForLeaderEpoch } from './23-offset-for-leader-epoch.ts'
import { handleAddPartitionsToTxn } from './24-add-partitions-to-txn.ts'
import { handleAddOffsetsToTxn } from './25-add-offsets-to-txn.ts'
import { handleEndTxn } from './26-end-txn.ts'
import { handleWriteTxnMarkers } from './27-write-txn-markers.ts'
import { handleTxnOffsetCommit } from './28-txn-offset-commit.ts'
import { handleDescribeAcls } from './29-describe-acls.ts'
import { handleCreateAcls } from './30-create-acls.ts'
import { handleDeleteAcls } from './31-delete-acls.ts'
import { handleDescribeConfigs } from './32-describe-configs.ts'
import { handleAlterConfigs } from './33-alter-configs.ts'
import { handleAlterReplicaLogDirs } from './34-alter-replica-log-dirs.ts'
import { handleDescribeLogDirs } from './35-describe-log-dirs.ts'
import { handleCreatePartitions } from './37-create-partitions.ts'
import { handleDeleteGroups } from './42-delete-groups.ts'
import { handleElectLeaders } from './43-elect-leaders.ts'
import { handleIncrementalAlterConfigs } from './44-incremental-alter-configs.ts'
import { handleAlterPartitionReassignments } from './45-alter-partition-reassignments.ts'
import { handleListPartitionReassignments } from './46-list-partition-reassignments.ts'
import { handleOffsetDelete } from './47-offset-delete.ts'
import { handleDescribeClientQuotas } from './48-describe-client-quotas.ts'
import { handleAlterClientQuotas } from './49-alter-client-quotas.ts'
import { handleDescribeUserScramCredentials } from './50-describe-user-scram-credentials.ts'
import { handleAlterUserScramCredentials } from './51-alter-user-scram-credentials.ts'
import { handleVote } from './52-vote.ts'
import { handleBeginQuorumEpoch } from './53-begin-quorum-epoch.ts'
import { handleEndQuorumEpoch } from './54-end-quorum-epoch.ts'
import { handleDescribeQuorum } from './55-describe-quorum.ts'
import { handleAlterPartition } from './56-alter-partition.ts'
import { handleUpdateFeatures } from './57-update-features.ts'
import { envelopeHandler } from './58-envelope.ts'
import { handleFetchSnapshot } from './59-fetch-snapshot.ts'
import { describeClusterHandler } from './60-describe-cluster.ts'
import { handleDescribeProducers } from './61-describe-producers.ts'
import { handleBrokerRegistration } from './62-broker-registration.ts'
import { handleBrokerHeartbeat } from './63-broker-heartbeat.ts'
import { handleUnregisterBroker } from './64-unregister-broker.ts'
import { handleDescribeTransactions } from './65-describe-transactions.ts'
import { handleListTransactions } from './66-list-transactions.ts'
import { handleAllocateProducerIds } from './67-allocate-producer-ids.ts'
import { handleConsumerGroupHeartbeat } from './68-consumer-group-heartbeat.ts'
import { handleConsumerGroupDescribe } from './69-consumer-group-describe.ts'
import { handleControllerRegistration } from './70-controller-registration.ts'
import { telemetryHandlers } from './71-telemetry.ts'
import { handleAssignReplicasToDirs } from './73-assign-replicas-to-dirs.ts'
import { handleListConfigResources } from './74-list-config-resources.ts'
import { handleDescribeTopicPartitions } from './75-describe-topic-partitions.ts'
import { handleShareGroupHeartbeat } from './76-share-group-heartbeat.ts'
import { handleShareGroupDescribe } from './77-share-group-describe.ts'
import { handleShareFetch } from './78-share-fetch.ts'
import { handleShareAcknowledge } from './79-share-acknowledge.ts'
import { handleAddRaftVoter } from './80-add-raft-voter.ts'
import { handleRemoveRaftVoter } from './81-remove-raft-voter.ts'
import { handleUpdateRaftVoter } from './82-update-raft-voter.ts'
import { shareStateHandlers } from './83-share-group-state.ts'
import { handleDescribeShareGroupOffsets } from './90-describe-share-group-offsets.ts'
import { handleAlterShareGroupOffsets } from './91-alter-share-group-offsets.ts'
import { handleDeleteShareGroupOffsets } from './92-delete-share-group-offsets.ts'
import { handleUnregisterController } from './94-unregister-controller.ts'
import type { Handler, HandlerTable } from './services.ts'
import { traced } from './traced-decisions.ts'

/** Clients and other brokers connect to a broker listener. Brokers and voters connect to a controller listener. */
export type ListenerKind = 'broker' | 'controller'

/** The broker checks these itself, and forwards the rest of the request to the controller. */
const alterations: readonly Handler[] = [handleAlterConfigs, handleIncrementalAlterConfigs]

/** The active controller handles these, whichever broker receives them (KIP-590). */
const administration: ReadonlySet<Handler> = new Set([
  traced(handleCreateTopics),
  traced(handleDeleteTopics),
  traced(handleCreatePartitions),
  traced(handleElectLeaders),
  traced(handleAlterPartitionReassignments),
  traced(handleListPartitionReassignments),
  traced(handleAlterClientQuotas),
  traced(handleAlterUserScramCredentials, { hasSecrets: true }),
  traced(handleDescribeQuorum),
  traced(handleAddRaftVoter),
  traced(handleRemoveRaftVoter),
  traced(handleCreateAcls),
  traced(handleDeleteAcls),
  traced(handleUpdateFeatures),
  traced(handleUnregisterBroker),
  handleUnregisterController,
])

const allocation = traced(handleAllocateProducerIds)

const brokerHandlers: HandlerTable = tableOf([
  handleProduce,
  handleFetch,
  handleShareFetch,
  handleShareAcknowledge,
  handleListOffsets,
  handleMetadata,
  handleOffsetCommit,
  handleOffsetFetch,
  handleTxnOffsetCommit,
  handleFindCoordinator,
  handleJoinGroup,
  handleHeartbeat,
  handleLeaveGroup,
  handleSyncGroup,
  handleDescribeGroups,
  handleListGroups,
  handleDeleteGroups,
  handleConsumerGroupHeartbeat,
  handleConsumerGroupDescribe,
  handleShareGroupHeartbeat,
  handleShareGroupDescribe,
  ...shareStateHandlers,
  handleDescribeShareGroupOffsets,
  handleAlterShareGroupOffsets,
  handleDeleteShareGroupOffsets,
  apiVersionsHandler(() => apisOf(brokerHandlers)),
  ...saslHandlers,
  handleDescribeUserScramCredentials,
  handleDeleteRecords,
  handleInitProducerId,
  handleAddPartitionsToTxn,
  handleAddOffsetsToTxn,
  handleEndTxn,
  handleDescribeTransactions,
  handleListTransactions,
  handleOffsetForLeaderEpoch,
  handleWriteTxnMarkers,
  handleDescribeAcls,
  handleDescribeConfigs,
  handleAlterReplicaLogDirs,
  handleDescribeLogDirs,
  describeClusterHandler(1),
  handleOffsetDelete,
  handleDescribeClientQuotas,
  handleDescribeProducers,
  ...telemetryHandlers,
  handleListConfigResources,
  handleDescribeTopicPartitions,
  ...alterations,
  ...administration,
])

export const controllerHandlers: HandlerTable = tableOf([
  handleFetchMetadataLog,
  apiVersionsHandler(() => apisOf(controllerHandlers)),
  ...saslHandlers,
  handleDescribeUserScramCredentials,
  handleDescribeAcls,
  handleDescribeConfigs,
  describeClusterHandler(2),
  handleControllerRegistration,
  traced(handleAssignReplicasToDirs),
  ...alterations,
  ...administration,
  handleVote,
  handleFetchSnapshot,
  handleBeginQuorumEpoch,
  handleEndQuorumEpoch,
  traced(handleUpdateRaftVoter),
  envelopeHandler(tableOf([...alterations, ...administration, allocation])),
  traced(handleBrokerRegistration),
  traced(handleBrokerHeartbeat),
  allocation,
  traced(handleAlterPartition),
])

export function handlersOf(listener: ListenerKind): HandlerTable {
  return listener === 'broker' ? brokerHandlers : controllerHandlers
}

/** Whether a broker forwards these requests if the active controller is on another node. */
export function isForwarded(handler: Handler): boolean {
  return administration.has(handler)
}

function tableOf(handlers: readonly Handler[]): HandlerTable {
  const sorted = [...handlers].sort((a, b) => a.api.key - b.api.key)
  return new Map(sorted.map((handler) => [handler.api.key, handler]))
}

function apisOf(table: HandlerTable) {
  return [...table.values()].map(({ api }) => api)
}
