/**
 * A broker's trace events, which invariants, fault triggers, timelines and coverage counts read. They report decisions
 * and state. The broker behaves the same whether or not anything listens.
 */

import type { Uuid } from '../../protocol/uuid.ts'
import type { CoordinatorEvent, GroupEvent } from './group-events.ts'
import type { StateName, StateSubject } from './states.ts'

export type BrokerEvent =
  | CoordinatorEvent
  | GroupEvent
  | { readonly type: 'BrokerStarting'; readonly clean: boolean }
  | { readonly type: 'BrokerReady'; readonly partitions: number }
  | { readonly type: 'BrokerStopping' }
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
  | {
      readonly type: 'BatchAppended'
      readonly partition: string
      readonly baseOffset: number
      /** Exclusive. */
      readonly endOffset: number
      /** The batch as it is stored. It is valid only until the listener returns. */
      readonly batch: Uint8Array
    }
  | { readonly type: 'LogFlushed'; readonly partition: string; readonly endOffset: number }
  | { readonly type: 'SegmentRolled'; readonly partition: string; readonly baseOffset: number }
  | { readonly type: 'SegmentDeleted'; readonly partition: string; readonly baseOffset: number }
  /** The cleaner starts on the segments below `endOffset`. */
  | { readonly type: 'CleaningBegun'; readonly partition: string; readonly endOffset: number }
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
  /** The log was truncated to `endOffset`. Until that is durable, a crash may bring the records back. */
  | { readonly type: 'LogTruncated'; readonly partition: string; readonly endOffset: number }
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
  | ({ readonly type: 'RequestAnswered' } & ToldRequest)
  /** A write failed because the disk is full. Records from clients are refused from now on. */
  | { readonly type: 'DiskFilled' }
  /** The disk has space again, and records are accepted. */
  | { readonly type: 'DiskHasRoom' }
  | { readonly type: 'DiskFailed'; readonly path: string; readonly code: string }

interface ToldRequest {
  readonly api: number
  readonly clientId: string | null
  /** Unique among the pending requests of one connection. */
  readonly correlationId: number
}

export type ReplicaRole = 'leader' | 'follower' | 'none'

/** The states of a voter, and the one state of an observer, as in KIP-595 and KIP-996. */
export type QuorumRole =
  | 'unattached'
  | 'voted'
  | 'prospective'
  | 'candidate'
  | 'leader'
  | 'resigned'
  | 'follower'
  | 'observer'
