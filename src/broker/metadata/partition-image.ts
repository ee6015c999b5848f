/**
 * The state of one partition, in the image and at the controller. It is immutable, so a frozen image or a delta can
 * keep an old state. Empty or equal lists are shared to save memory. Kafka's `PartitionRegistration`; KIP-631, KIP-841,
 * KIP-966.
 */

import { NO_LEADER_CHANGE } from '../../protocol/constants.ts'
import type { MetadataRecord, MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import { FULL_DIRECTORY, type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import { isSameList } from '../../world/same-list.ts'
import type { Digest } from './digest.ts'

type PartitionRecord = Extract<MetadataRecord, { readonly type: 'PartitionRecord' }>
type PartitionChangeRecord = Extract<MetadataRecord, { readonly type: 'PartitionChangeRecord' }>

export interface PartitionImage {
  readonly topicId: Uuid
  readonly index: number
  /** Broker ids; the first one is preferred as leader. */
  readonly replicas: readonly number[]
  /** The log directory of each replica, in the order of `replicas`; all zeros if unknown (KIP-858). */
  readonly directories: readonly Uuid[]
  readonly isr: readonly number[]
  readonly removingReplicas: readonly number[]
  readonly addingReplicas: readonly number[]
  /** −1 if there is no leader. */
  readonly leader: number
  /** Increases with each record that sets the leader, even to the same broker or to none. */
  readonly leaderEpoch: number
  /** Increases with every change. */
  readonly partitionEpoch: number
  /** 0 recovered, 1 recovering from an unclean election. */
  readonly leaderRecoveryState: number
  /** Replicas outside the ISR that may become leader, because they have all committed records (KIP-966). */
  readonly eligibleLeaderReplicas: readonly number[]
  readonly lastKnownElr: readonly number[]
}

/** The value of `PartitionChangeRecord.leaderRecoveryState` that leaves it unchanged. */
const NO_RECOVERY_CHANGE = -1

const none: readonly never[] = Object.freeze([])

type Placement = Pick<PartitionImage, 'replicas' | 'directories'>

/** The log directory of a broker's replica, or undefined if it has none. */
export function directoryIn({ replicas, directories }: Placement, brokerId: number): Uuid | undefined {
  return directories[replicas.indexOf(brokerId)]
}

/** Whether a broker has reported that its disk has no room for the partition's new records. */
export function isOnFullDisk(partition: Placement, brokerId: number): boolean {
  return directoryIn(partition, brokerId) === FULL_DIRECTORY
}

export function partitionOf(record: PartitionRecord): PartitionImage {
  const { replicas, directories } = record
  return {
    topicId: record.topicId,
    index: record.partitionId,
    replicas,
    directories: directoriesOf(directories, replicas),
    isr: sharing(replicas, record.isr),
    removingReplicas: sharing(none, record.removingReplicas),
    addingReplicas: sharing(none, record.addingReplicas),
    leader: record.leader,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
    leaderRecoveryState: record.leaderRecoveryState,
    eligibleLeaderReplicas: sharing(none, record.eligibleLeaderReplicas ?? none),
    lastKnownElr: sharing(none, record.lastKnownElr ?? none),
  }
}

/** Applies a change record. Omitted fields keep their values, and setting the leader starts a new leader epoch. */
export function changedPartition(partition: PartitionImage, record: PartitionChangeRecord): PartitionImage {
  const replicas = record.replicas ?? partition.replicas
  const isLed = record.leader !== NO_LEADER_CHANGE
  const isRecovery = record.leaderRecoveryState !== NO_RECOVERY_CHANGE
  // A spread would be ten times slower, and startup replays every change since the last snapshot.
  return {
    topicId: partition.topicId,
    index: partition.index,
    replicas,
    directories: directoriesOf(record.directories ?? partition.directories, replicas),
    isr: record.isr === null ? partition.isr : sharing(replicas, record.isr),
    removingReplicas: sharing(none, record.removingReplicas ?? partition.removingReplicas),
    addingReplicas: sharing(none, record.addingReplicas ?? partition.addingReplicas),
    leader: isLed ? record.leader : partition.leader,
    leaderEpoch: partition.leaderEpoch + (isLed ? 1 : 0),
    partitionEpoch: partition.partitionEpoch + 1,
    leaderRecoveryState: isRecovery ? record.leaderRecoveryState : partition.leaderRecoveryState,
    eligibleLeaderReplicas: sharing(none, record.eligibleLeaderReplicas ?? partition.eligibleLeaderReplicas),
    lastKnownElr: sharing(none, record.lastKnownElr ?? partition.lastKnownElr),
  }
}

/** Clears the eligible leader replicas. Returns the same object if there are none. */
export function withoutElr(partition: PartitionImage): PartitionImage {
  if (partition.eligibleLeaderReplicas.length + partition.lastKnownElr.length === 0) return partition
  const partitionEpoch = partition.partitionEpoch + 1
  return { ...partition, partitionEpoch, eligibleLeaderReplicas: none, lastKnownElr: none }
}

/** The snapshot record for a partition. */
export function recordOfPartition(partition: PartitionImage): MetadataRecordInput {
  const { eligibleLeaderReplicas, lastKnownElr } = partition
  // A rest pattern would be five times slower than listing the fields.
  return {
    type: 'PartitionRecord',
    version: 2,
    partitionId: partition.index,
    topicId: partition.topicId,
    replicas: partition.replicas,
    isr: partition.isr,
    removingReplicas: partition.removingReplicas,
    addingReplicas: partition.addingReplicas,
    leader: partition.leader,
    leaderRecoveryState: partition.leaderRecoveryState,
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
    directories: partition.directories,
    eligibleLeaderReplicas: eligibleLeaderReplicas.length === 0 ? null : eligibleLeaderReplicas,
    lastKnownElr: lastKnownElr.length === 0 ? null : lastKnownElr,
  }
}

/** Hashes the partition as an entity. Call `add` or `remove` next. */
export function mixPartition(digest: Digest, partition: PartitionImage): Digest {
  return digest
    .begin()
    .text(partition.topicId)
    .integer(partition.index)
    .integers(partition.replicas)
    .texts(partition.directories)
    .integers(partition.isr)
    .integers(partition.removingReplicas)
    .integers(partition.addingReplicas)
    .integer(partition.leader)
    .integer(partition.leaderEpoch)
    .integer(partition.partitionEpoch)
    .integer(partition.leaderRecoveryState)
    .integers(partition.eligibleLeaderReplicas)
    .integers(partition.lastKnownElr)
}

/** Whether two states of a partition are equal. */
export function isSamePartition(a: PartitionImage, b: PartitionImage): boolean {
  return (
    a.leader === b.leader &&
    a.leaderEpoch === b.leaderEpoch &&
    a.partitionEpoch === b.partitionEpoch &&
    a.leaderRecoveryState === b.leaderRecoveryState &&
    isSameList(a.replicas, b.replicas) &&
    isSameList(a.directories, b.directories) &&
    isSameList(a.isr, b.isr) &&
    isSameList(a.removingReplicas, b.removingReplicas) &&
    isSameList(a.addingReplicas, b.addingReplicas) &&
    isSameList(a.eligibleLeaderReplicas, b.eligibleLeaderReplicas) &&
    isSameList(a.lastKnownElr, b.lastKnownElr)
  )
}

function directoriesOf(directories: readonly Uuid[], replicas: readonly number[]): readonly Uuid[] {
  return directories.length === replicas.length ? directories : replicas.map(() => ZERO_UUID)
}

/** Returns `shared` if it equals `list`, and otherwise `list`. */
function sharing<T>(shared: readonly T[], list: readonly T[]): readonly T[] {
  return isSameList(shared, list) ? shared : list
}
