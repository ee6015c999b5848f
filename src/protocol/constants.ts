/**
 * The numbers and names that have a fixed meaning in Kafka's protocol, and that several APIs or several modules use.
 *
 * Error codes are in `errors.ts`, and the numbers of ACLs in `acls.ts`. Source: the Kafka protocol guide.
 */

/** The owners of settings. ACLs number their resources differently: there, 4 is the cluster. */
export const CONFIG_RESOURCE = Object.freeze({ topic: 2, broker: 4, brokerLogger: 8, clientMetrics: 16, group: 32 })

/** What IncrementalAlterConfigs does to a setting (KIP-339). Only lists can be appended to and subtracted from. */
export const CONFIG_OPERATION = Object.freeze({ set: 0, delete: 1, append: 2, subtract: 3 })

/** Whether a reader sees the records of open and aborted transactions (KIP-98). */
export const ISOLATION_LEVEL = Object.freeze({ read_uncommitted: 0, read_committed: 1 })

/** The timestamps that ask ListOffsets for a position instead of a time (KIP-734, KIP-405, KIP-1005, KIP-1023). */
export const SPECIAL_TIMESTAMP = Object.freeze({
  latest: -1,
  earliest: -2,
  maxTimestamp: -3,
  earliestLocal: -4,
  latestTiered: -5,
  earliestPendingUpload: -6,
})

/** The replica ids of readers that are not brokers. A debugging reader may ask a follower, and sees the whole log. */
export const REPLICA_ID = Object.freeze({ consumer: -1, debugging: -2 })

/** Which replicas must have a batch before Produce responds. */
export const ACKS = Object.freeze({ none: 0, leader: 1, all: -1 })

/** What the key of FindCoordinator names. */
export const COORDINATOR_KEY_TYPE = Object.freeze({ group: 0, transaction: 1, share: 2 })

/** The elections of ElectLeaders (KIP-460). */
export const ELECTION_TYPE = Object.freeze({ preferred: 0, unclean: 1 })

/** The changes of UpdateFeatures. An unsafe downgrade may lose metadata (KIP-778). */
export const UPGRADE_TYPE = Object.freeze({ upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 })

/** The nodes that DescribeCluster lists (KIP-919). */
export const ENDPOINT_TYPE = Object.freeze({ brokers: 1, controllers: 2 })

/** The member epochs with which a heartbeat joins or leaves a group. A static member that is away will return (KIP-848). */
export const MEMBER_EPOCH = Object.freeze({ join: 0, leave: -1, away: -2 })

/** The epochs with which a fetch opens or closes its session (KIP-227). */
export const FETCH_SESSION_EPOCH = Object.freeze({ open: 0, close: -1 })

/** As the offset of DeleteRecords, stands for the high watermark. */
export const UP_TO_HIGH_WATERMARK = -1

/** The leader id of a partition that has no leader. */
export const NO_LEADER = -1

/** As the leader id of a PartitionChangeRecord, leaves the leader as it is. */
export const NO_LEADER_CHANGE = -2

/** A leader epoch that is not known. */
export const NO_LEADER_EPOCH = -1

export const OFFSETS_TOPIC = '__consumer_offsets'
export const TRANSACTIONS_TOPIC = '__transaction_state'
export const SHARE_STATE_TOPIC = '__share_group_state'

/** The quorum's log. Requests name it like a topic with one partition, but Metadata does not list it. */
export const METADATA_TOPIC = '__cluster_metadata'

/** The only partition of the quorum's log, which is also the name of its directory. */
export const METADATA_PARTITION = `${METADATA_TOPIC}-0`

/** Whether this is the topic of a coordinator, which Metadata responses flag as internal. */
export function isInternalTopic(name: string): boolean {
  return name === OFFSETS_TOPIC || name === TRANSACTIONS_TOPIC || name === SHARE_STATE_TOPIC
}
