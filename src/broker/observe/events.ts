/**
 * A broker's trace events, which invariants, fault triggers, timelines and coverage counts read. They report decisions
 * and state. The broker behaves the same whether or not anything listens.
 */

import type { Uuid } from '../../protocol/uuid.ts'
import type { Part } from '../../protocol/writer.ts'
import type { CoordinatorEvent, GroupEvent, OffsetsVerified } from './group-events.ts'
import type { ShareEvent } from './queue-events.ts'
import type { StateName, StateSubject } from './states.ts'

export type BrokerEvent =
  | CoordinatorEvent
  | GroupEvent
  | ShareEvent
  | OffsetsVerified
  | { readonly type: 'BrokerStarting'; readonly clean: boolean }
  | { readonly type: 'BrokerReady'; readonly partitions: number }
  | { readonly type: 'BrokerStopping' }
  /** The controlled shutdown is over, and the node stops its listeners and components. */
  | { readonly type: 'ComponentsStopping' }
  /** The broker has stopped appending, and now flushes and closes its logs. */
  | { readonly type: 'LogsClosing' }
  | { readonly type: 'BrokerStopped' }
  | {
      readonly type: 'LogLoaded'
      readonly partition: string
      readonly startOffset: number
      readonly endOffset: number
      /** False if the log was loaded without recovery after a clean shutdown. */
      readonly recovered: boolean
      /** The bytes that were truncated because they were not a complete batch. */
      readonly truncatedBytes: number
    }
  /** The records from `offset` on cannot all be read or trusted. */
  | { readonly type: 'LogDamaged'; readonly partition: string; readonly offset: number }
  | {
      readonly type: 'BatchAppended'
      readonly partition: string
      readonly baseOffset: number
      /** Exclusive. */
      readonly endOffset: number
      /** The batch as it is stored. It is valid only until the listener returns. */
      readonly batch: Uint8Array
    }
  /** Another thread has finished with a produced batch, whose request now continues. */
  | { readonly type: 'BatchDecompressed'; readonly partition: string }
  | ({ readonly type: 'BatchValidated'; readonly partition: string } & Pick<ToldRequest, 'clientId' | 'correlationId'>)
  | { readonly type: 'LogFlushed'; readonly partition: string; readonly endOffset: number }
  | { readonly type: 'SegmentRolled'; readonly partition: string; readonly baseOffset: number }
  | { readonly type: 'SegmentDeleted'; readonly partition: string; readonly baseOffset: number }
  /** The log has forgotten an idle producer, and will accept any sequence number from it. */
  | { readonly type: 'ProducerExpired'; readonly partition: string; readonly producerId: number }
  /** The cleaner starts on the segments below `endOffset`. */
  | {
      readonly type: 'CleaningBegun'
      readonly partition: string
      readonly endOffset: number
      /** Whether it will remove the tombstones and markers whose delete horizon has passed. Default: unknown. */
      readonly removesTombstones?: boolean
    }
  /** The cleaner is about to rename the old segments that hold `[baseOffset, endOffset)`. */
  | {
      readonly type: 'SegmentsRetiring'
      readonly partition: string
      readonly baseOffset: number
      readonly endOffset: number
    }
  /** The cleaner has replaced the segments that held `[baseOffset, endOffset)` with one that starts at `baseOffset`. */
  | {
      readonly type: 'SegmentsCleaned'
      readonly partition: string
      readonly baseOffset: number
      readonly endOffset: number
    }
  /** Every segment with a record below `endOffset` has been cleaned, using all keys below that offset. */
  | { readonly type: 'LogCleaned'; readonly partition: string; readonly endOffset: number }
  | { readonly type: 'LogStartMoved'; readonly partition: string; readonly startOffset: number }
  /** The log is truncated to `endOffset`. Until that is durable, a crash may bring the records back. */
  | { readonly type: 'LogTruncated'; readonly partition: string; readonly endOffset: number }
  /** The segments now end where the last truncation or restart said. Saving their records or a full disk may have delayed that. */
  | { readonly type: 'SegmentsCut'; readonly partition: string }
  /** A log with transactions has been truncated, and has found that these producers have one open. */
  | { readonly type: 'TransactionsRebuilt'; readonly partition: string; readonly openProducerIds: readonly number[] }
  /**
   * The log was emptied and now starts and ends at `offset`, because a snapshot replaces it. Durability is as for
   * `LogTruncated`.
   */
  | { readonly type: 'LogBegunAnew'; readonly partition: string; readonly offset: number }
  | { readonly type: 'HighWatermarkMoved'; readonly partition: string; readonly highWatermark: number }
  /**
   * This broker leads or follows a partition in this epoch. With `none`, it no longer has a replica and removes the
   * log. Emitted before anything is appended in the new role.
   */
  | {
      readonly type: 'ReplicaRoleChanged'
      readonly partition: string
      readonly topicId: Uuid
      readonly role: ReplicaRole
      readonly leaderEpoch: number
      /** The current value. No other event reports its initial value after a restart. */
      readonly highWatermark: number
    }
  /**
   * As the leader, this broker asks the controller to change the ISR, on condition that the partition still has these
   * epochs.
   */
  | {
      readonly type: 'IsrChangeAsked'
      readonly partition: string
      readonly topicId: Uuid
      readonly leaderEpoch: number
      readonly partitionEpoch: number
      /** Each replica with its broker epoch, or −1 if that is unknown. */
      readonly isr: readonly { readonly brokerId: number; readonly brokerEpoch: number }[]
    }
  /**
   * As the leader, this broker now counts on this ISR, from the metadata or from a response of the controller. It has no
   * pending ISR change.
   */
  | {
      readonly type: 'IsrAdopted'
      readonly partition: string
      readonly partitionEpoch: number
      readonly isr: readonly number[]
    }
  /** As the leader, this broker has accepted a fetch as proof that the follower has all records below `offset`. */
  | {
      readonly type: 'FollowerFetched'
      readonly partition: string
      readonly follower: number
      /** −1 if the fetch has none. */
      readonly brokerEpoch: number
      readonly offset: number
      readonly logStartOffset: number
      /** Where the leader took the follower's log to end before this fetch, or −1 if it did not know. */
      readonly previousOffset: number
      /** The same for the start of its log. Default: unknown. */
      readonly previousStartOffset?: number
    }
  /** A replica's log has these effective settings, a `LogConfig`, from now on. */
  | { readonly type: 'ReplicaConfigured'; readonly partition: string; readonly config: object }
  /** This node's controller has received a request, directly, in an envelope or from its own broker. */
  | {
      readonly type: 'ControllerRequestStarted'
      readonly clientId?: string | null
      readonly api: number
      readonly version: number
      readonly request: object
    }
  /** The controller has responded. `request` is the same object as when it started. */
  | {
      readonly type: 'ControllerRequestAnswered'
      readonly api: number
      readonly request: object
      readonly response: unknown
    }
  /** This node's high watermark of the metadata log has advanced. The records below it are delivered later. */
  | { readonly type: 'QuorumHighWatermarkMoved'; readonly highWatermark: number }
  /** This node counts these voters from now on. They are empty if it has yet to learn them. */
  | {
      readonly type: 'VotersAdopted'
      readonly ids: readonly number[]
      /** Empty if the voters are static. */
      readonly members: readonly TracedVoter[]
    }
  /** This leader has committed its last voter set, so the next change may begin. */
  | { readonly type: 'VotersCommitted'; readonly ids: readonly number[] }
  /** This node asks a voter of a dynamic quorum for its vote, or announces an epoch or its end, at this port. */
  | { readonly type: 'VoterCalled'; readonly voterId: number; readonly port: number }
  /** Committed records below `endOffset` are being delivered to this node. */
  | { readonly type: 'MetadataCommitted'; readonly endOffset: number }
  /** The image holds exactly the committed records below `endOffset`, and `hash` is its incremental hash. */
  | { readonly type: 'ImageApplied'; readonly endOffset: number; readonly hash: string }
  /** This node's role in the quorum, its epoch or its leader has changed. The leader is -1 if none is known. */
  | {
      readonly type: 'QuorumRoleChanged'
      readonly role: QuorumRole
      readonly epoch: number
      readonly leaderId: number
    }
  /** `quorum-state` is durable. `votedFor` is -1 if this voter has not voted in that epoch. */
  | { readonly type: 'VotePersisted'; readonly epoch: number; readonly votedFor: number }
  /** A Vote response was passed to its connection, or a candidate has counted its own vote. */
  | {
      readonly type: 'VoteAnswered'
      readonly epoch: number
      readonly candidateId: number
      readonly isPreVote: boolean
      readonly isGranted: boolean
      /** The last epoch and the end offset of the candidate's log. Absent for a candidate's own vote. */
      readonly candidateLog?: { readonly epoch: number; readonly endOffset: number }
    }
  /** This node's controller has become the active one in this epoch. */
  | { readonly type: 'ControllerElected'; readonly epoch: number }
  /** This node's controller is no longer active, and has reverted its uncommitted changes. */
  | { readonly type: 'ControllerResigned'; readonly epoch: number }
  /**
   * A snapshot of all records below `endOffset` is complete and durable under its final name. Its last record has
   * `epoch`.
   */
  | { readonly type: 'SnapshotWritten'; readonly endOffset: number; readonly epoch: number }
  /** A snapshot was loaded in place of the log below `endOffset`, at startup or at the leader's request. */
  | { readonly type: 'SnapshotLoaded'; readonly endOffset: number; readonly epoch: number }
  /** The active controller has accepted this controller's registration (KIP-919). */
  | { readonly type: 'ControllerRegistered'; readonly controllerId: number }
  /** This node's broker was registered with this broker epoch. */
  | { readonly type: 'BrokerRegistered'; readonly brokerId: number; readonly brokerEpoch: number }
  /** A heartbeat response has reported that this node's broker was fenced or unfenced. */
  | { readonly type: 'BrokerFencingChanged'; readonly brokerId: number; readonly isFenced: boolean }
  /** The broker of this node is about to send its first registration request. */
  | { readonly type: 'BrokerRegistering'; readonly incarnationId: Uuid }
  | { readonly type: 'TopicPublished'; readonly topic: string; readonly partitions: number }
  /** The node, or one of its partitions or groups, has entered a named state. */
  | ({ readonly type: 'StateEntered'; readonly state: StateName } & StateSubject)
  | ({ readonly type: 'RequestStarted' } & ToldRequest)
  /** `response` is the frame that is sent, if any. It is valid only until the listener returns. */
  | ({ readonly type: 'RequestAnswered'; readonly response?: readonly Part[] | undefined } & ToldRequest)
  /** This request is not served, and its connection is closed, because the SASL session has expired. */
  | { readonly type: 'SessionExpired'; readonly clientId: string | null; readonly correlationId: number }
  /** A write failed because the disk is full. Records from clients are refused from now on. */
  | { readonly type: 'DiskFilled' }
  /** The disk has space again, and records are accepted. */
  | { readonly type: 'DiskHasRoom' }
  | { readonly type: 'DiskFailed'; readonly path: string; readonly code: string }
  /** The broker has logged a warning or an error that only this cause can explain. */
  | ({ readonly type: 'ProblemLogged'; readonly message: string } & Diagnosis)

export interface Diagnosis {
  /**
   * `disk`: the disk is full or has failed. `crash`: the previous process did not close its logs. `corruption`: stored
   * or received bytes were changed. `loss`: the leader lacks committed records. `configuration`: the nodes were set up to
   * disagree. `bug`: nothing outside the broker can explain it.
   */
  readonly cause: 'disk' | 'crash' | 'corruption' | 'loss' | 'configuration' | 'bug'
  /** The directory of the log that it concerns. */
  readonly partition?: string
  /** The first record that is lost. */
  readonly offset?: number
}

interface ToldRequest {
  readonly api: number
  readonly clientId: string | null
  /** Unique among the pending requests of one connection. */
  readonly correlationId: number
  /** The same object in both events of a request. */
  readonly request?: TracedRequest
}

export interface TracedVoter {
  readonly voterId: number
  readonly voterDirectoryId: Uuid
  readonly endpoints: readonly { readonly port: number }[]
}

export interface TracedRequest {
  readonly version: number
  readonly body: unknown
}

export type ReplicaRole = 'leader' | 'follower' | 'none'

/** The states of a voter, and the one state of an observer, as in KIP-595 and KIP-996. */
export type QuorumRole =
  'unattached' | 'voted' | 'prospective' | 'candidate' | 'leader' | 'resigned' | 'follower' | 'observer'
