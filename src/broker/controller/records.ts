/**
 * Builds the metadata records that the controller writes, in the versions of metadata.version 4.0-IV3 (25), the lowest
 * supported level, unless their content needs a later one. Source: Kafka's `MetadataVersion`.
 */

import { NO_LEADER_CHANGE } from '../../protocol/constants.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { BrokerImage } from '../metadata/broker-image.ts'
import type { PartitionImage } from '../metadata/partition-image.ts'

type RecordOf<T extends MetadataRecord['type']> = Extract<MetadataRecord, { readonly type: T }>

/** A change of one partition. */
export type PartitionChange = RecordOf<'PartitionChangeRecord'>

/** Since level 17 (3.7-IV2), with log directories. */
const REGISTER_BROKER_VERSION = 3
/** Since level 23 (4.0-IV1), with eligible leader replicas. */
const PARTITION_VERSION = 2

/** A new partition, at leader and partition epoch 0. */
export function partitionRecord(
  topicId: Uuid,
  partitionId: number,
  { replicas, isr, directories }: Pick<PartitionImage, 'replicas' | 'isr' | 'directories'>,
): MetadataRecord {
  return {
    type: 'PartitionRecord',
    version: PARTITION_VERSION,
    topicId,
    partitionId,
    replicas,
    isr,
    directories,
    removingReplicas: [],
    addingReplicas: [],
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
    leader: isr[0]!,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
  }
}

/** A partition change. Omitted fields stay unchanged. */
export function partitionChange(
  { topicId, index }: Pick<PartitionImage, 'topicId' | 'index'>,
  change: Partial<Omit<PartitionChange, 'type' | 'version' | 'topicId' | 'partitionId'>>,
): PartitionChange {
  // Written field by field for speed: fencing a broker creates one record per partition.
  return {
    type: 'PartitionChangeRecord',
    version: PARTITION_VERSION,
    topicId,
    partitionId: index,
    isr: change.isr ?? null,
    leader: change.leader ?? NO_LEADER_CHANGE,
    replicas: change.replicas ?? null,
    removingReplicas: change.removingReplicas ?? null,
    addingReplicas: change.addingReplicas ?? null,
    leaderRecoveryState: change.leaderRecoveryState ?? -1,
    directories: change.directories ?? null,
    eligibleLeaderReplicas: change.eligibleLeaderReplicas ?? null,
    lastKnownElr: change.lastKnownElr ?? null,
  }
}

export function registerBrokerRecord(
  registration: Omit<BrokerImage, 'type' | 'version' | 'isMigratingZkBroker' | 'cordonedLogDirs'>,
): MetadataRecord {
  return {
    type: 'RegisterBrokerRecord',
    version: REGISTER_BROKER_VERSION,
    isMigratingZkBroker: false,
    cordonedLogDirs: null,
    ...registration,
  }
}

/** Values of `fenced` in a BrokerRegistrationChange record. 0 means unchanged. */
export const FENCE = 1
export const UNFENCE = -1

/** A registration change, in the lowest record version that can express it. */
export function registrationChange(
  { brokerId, brokerEpoch }: Pick<BrokerImage, 'brokerId' | 'brokerEpoch'>,
  change: Partial<
    Pick<RecordOf<'BrokerRegistrationChangeRecord'>, 'fenced' | 'inControlledShutdown' | 'logDirs' | 'cordonedLogDirs'>
  >,
): MetadataRecord {
  const version = change.logDirs !== undefined ? 2 : change.inControlledShutdown !== undefined ? 1 : 0
  return {
    type: 'BrokerRegistrationChangeRecord',
    version: change.cordonedLogDirs === undefined ? version : 3,
    brokerId,
    brokerEpoch,
    fenced: 0,
    inControlledShutdown: 0,
    logDirs: [],
    cordonedLogDirs: null,
    ...change,
  }
}

export function configRecord(
  resourceType: number,
  resourceName: string,
  name: string,
  value: string | null,
): RecordOf<'ConfigRecord'> {
  return { type: 'ConfigRecord', version: 0, resourceType, resourceName, name, value }
}
