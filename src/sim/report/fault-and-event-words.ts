/**
 * Descriptions of every kind of fault and broker event. A report also uses these tables to
 * list what never happened. The types keep both tables complete.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { type AnyFaultKind, faultKinds, type StrikeKind } from '../faults/kinds/table.ts'

/** What each kind of fault does, as a clause. */
export const strikeWords: Readonly<Record<string, string>> = Object.fromEntries(
  faultKinds.map(({ kind, summary }) => [kind, summary]),
)

/** Faults that occur only in the profile `beyond-the-promise`. */
export const beyondThePromise = kindsNeeding('beyond-the-promise')

/** Faults that need several nodes. */
export const clusterStrikes = kindsNeeding('several-nodes', 'replicas')

function kindsNeeding(...some: readonly AnyFaultKind['needs'][]): readonly StrikeKind[] {
  return faultKinds.filter(({ needs }) => some.includes(needs)).map(({ kind }) => kind)
}

/** What each trace event of a broker means. */
export const eventWords: Readonly<Record<BrokerEvent['type'], string>> = {
  BrokerStarting: 'a broker began to start',
  BrokerReady: 'a broker became ready',
  BrokerStopping: 'a broker began to stop',
  ComponentsStopping: 'a controlled shutdown ended',
  LogsClosing: 'logs were closed for a clean stop',
  BrokerStopped: 'a broker stopped cleanly',
  LogLoaded: 'a log was loaded',
  LogDamaged: 'damage was found in a log',
  BatchAppended: 'a batch was appended',
  BatchDecompressed: 'a batch was decompressed on another thread',
  BatchValidated: 'a batch was validated in several slices',
  LogFlushed: 'a log was flushed',
  SegmentRolled: 'a segment was rolled',
  SegmentDeleted: 'a segment was deleted',
  ProducerExpired: 'an idle producer was forgotten',
  CleaningBegun: 'the cleaning of a log began',
  SegmentsRetiring: 'segments were about to be replaced by a compacted one',
  SegmentsCleaned: 'segments were replaced by a compacted one',
  LogCleaned: 'a log was compacted',
  LogStartMoved: 'a log start offset moved',
  LogTruncated: 'a log was truncated',
  SegmentsCut: 'the segments of a truncated log were cut',
  TransactionsRebuilt: 'a truncated log rebuilt its open transactions',
  LogBegunAnew: 'a log was emptied and restarted at a later offset',
  HighWatermarkMoved: 'a high watermark moved',
  ReplicaRoleChanged: 'a replica changed its role',
  IsrAdopted: 'a leader adopted an ISR',
  FollowerFetched: "a leader accepted a follower's fetch",
  ReplicaConfigured: "a replica's settings were set",
  ControllerRequestStarted: 'a controller received a request',
  ControllerRequestAnswered: 'a controller responded',
  IsrChangeAsked: 'a leader requested an ISR change',
  QuorumHighWatermarkMoved: 'the high watermark of the metadata log advanced',
  VotersAdopted: 'a node adopted a voter set',
  VotersCommitted: 'a change of the voters was committed',
  VoterCalled: 'a controller called a voter of a dynamic quorum',
  MetadataCommitted: 'metadata was committed',
  ImageApplied: 'committed metadata was applied to an image',
  QuorumRoleChanged: 'a node changed its quorum role',
  VotePersisted: 'a vote was persisted',
  VoteAnswered: 'a vote was granted or denied',
  ControllerElected: 'a controller became active',
  ControllerResigned: 'a controller resigned',
  SnapshotWritten: 'a snapshot was written',
  SnapshotLoaded: 'a snapshot was loaded',
  ControllerRegistered: 'a controller was registered',
  BrokerRegistering: 'a broker began to register',
  BrokerRegistered: 'a broker was registered',
  BrokerFencingChanged: 'a broker was fenced or unfenced',
  SharePartitionLoaded: 'a leader loaded a share partition',
  SharePartitionUnloaded: 'a leader unloaded a share partition',
  ShareRecordsAcquired: 'a leader locked records for a member of a share group',
  ShareLocksRenewed: 'a leader renewed the locks of records',
  ShareRecordsSettled: 'a leader settled records of a share group',
  ShareAcknowledgementEnded: 'a leader finished the write of an acknowledgement',
  ShareSessionEnded: 'a share session ended',
  ShareStateRequestStarted: 'a share coordinator received a request',
  ShareStateRequestAnswered: 'a share coordinator responded',
  ShareStartMoved: 'a leader moved the start offset of a share partition',
  CoordinatorLoading: 'a coordinator began to load a partition',
  CoordinatorLoaded: 'a coordinator loaded a partition',
  CoordinatorLoadFailed: 'a coordinator could not load a partition',
  CoordinatorResigned: 'a coordinator resigned',
  CoordinatorWrote: 'a coordinator wrote records or waited for a commit',
  CoordinatorSettled: 'a coordinator acted on committed records',
  OffsetsExpired: 'committed offsets expired',
  ShareStateDecided: 'a share coordinator decided a request',
  ShareStatePruned: 'a share coordinator pruned its log',
  OffsetsVerified: 'the transaction of an offset commit was verified',
  MemberIdIssued: 'a member id was issued',
  MemberIdDropped: 'an unused member id was dropped',
  MemberJoined: 'a member joined a group',
  MemberRemoved: 'a member was removed from a group',
  RebalanceBegun: 'a rebalance began',
  GenerationBegun: 'a classic group began a generation',
  GenerationCompleted: 'a classic group committed its assignment',
  MemberReconciled: 'the assignment of a member of a consumer group changed',
  GroupEmptied: 'a group lost its last member',
  GroupConverted: 'a group changed its protocol',
  TopicPublished: 'a topic was published',
  StateEntered: 'a named state was entered',
  RequestStarted: 'a request was started',
  RequestAnswered: 'a response was sent',
  SessionExpired: 'a SASL session expired',
  DiskFilled: 'the disk is full',
  ProblemLogged: 'the broker logs a problem',
  DiskHasRoom: 'the disk has free space again',
  DiskFailed: 'a disk error stopped a broker',
}

/** Events that need several nodes. */
export const clusterEvents: readonly BrokerEvent['type'][] = [
  'LogTruncated',
  'LogBegunAnew',
  'IsrChangeAsked',
  'VoteAnswered',
  'ControllerResigned',
  'ControllerRegistered',
  'SnapshotWritten',
  'SnapshotLoaded',
]
