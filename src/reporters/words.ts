/**
 * Descriptions of every kind of fault and broker event. A report also uses these tables to
 * list what never happened. The types keep both tables complete.
 */

import type { BrokerEvent } from '../broker/observe/events.ts'
import type { StrikeKind } from '../sim/plan/plan.ts'

/** What each kind of fault does, as a clause. */
export const strikeWords: Readonly<Record<StrikeKind, string>> = {
  'process-kill': 'the process is killed',
  'power-loss': 'the power fails',
  'clean-restart': 'the broker is restarted cleanly',
  pause: 'the process is paused',
  'reset-connections': 'every connection is reset',
  stall: 'traffic on open connections is held back',
  partition: 'a machine is cut off from all others',
  'refuse-connections': 'new connections are refused',
  'slow-disk': 'the disk is slow',
  'full-disk': 'the disk is full',
  'disk-error': 'a disk operation fails',
  'torn-append': 'an append fails after a partial write',
  'stalled-append': 'an append blocks the process',
  'slow-operation': 'one sync or read is slow',
  'late-message': 'one message arrives late',
  'clock-jump': 'the wall clock jumps',
  rot: 'a bit on the disk flips',
  'failed-apply': 'metadata cannot be applied',
  'wiped-disk': 'the disk is replaced by an empty one',
  'network-split': 'two sets of nodes cannot reach each other',
  deaf: 'a node receives nothing from other nodes',
  mute: 'other nodes receive nothing from a node',
  'held-messages': 'messages between nodes are held back',
  'power-outage': 'the power of several nodes fails',
  'lost-disk': 'a node loses its disk permanently',
  'replaced-disk': 'a broker starts on an empty disk',
  reassignment: 'a partition is moved, or its move is cancelled',
  'preferred-election': 'preferred leaders are elected',
  'cluster-cut': 'two clusters cannot reach each other',
}

/** Faults that occur only in the profile `beyond-the-promise`. */
export const beyondThePromise: readonly StrikeKind[] = ['rot', 'wiped-disk']

/** Faults that need several nodes. */
export const clusterStrikes: readonly StrikeKind[] = [
  'network-split',
  'deaf',
  'mute',
  'held-messages',
  'late-message',
  'power-outage',
  'lost-disk',
  'replaced-disk',
  'reassignment',
  'preferred-election',
]

/** What each trace event of a broker means. */
export const eventWords: Readonly<Record<BrokerEvent['type'], string>> = {
  BrokerStarting: 'a broker began to start',
  BrokerReady: 'a broker became ready',
  BrokerStopping: 'a broker began to stop',
  LogsClosing: 'logs were closed for a clean stop',
  BrokerStopped: 'a broker stopped cleanly',
  LogLoaded: 'a log was loaded',
  BatchAppended: 'a batch was appended',
  LogFlushed: 'a log was flushed',
  SegmentRolled: 'a segment was rolled',
  SegmentDeleted: 'a segment was deleted',
  CleaningBegun: 'the cleaning of a log began',
  SegmentsCleaned: 'segments were replaced by a compacted one',
  LogCleaned: 'a log was compacted',
  LogStartMoved: 'a log start offset moved',
  LogTruncated: 'a log was truncated',
  LogBegunAnew: 'a log was emptied and restarted at a later offset',
  HighWatermarkMoved: 'a high watermark moved',
  ReplicaRoleChanged: 'a replica changed its role',
  IsrChangeAsked: 'a leader requested an ISR change',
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
  TopicPublished: 'a topic was published',
  StateEntered: 'a named state was entered',
  RequestStarted: 'a request was started',
  RequestAnswered: 'a response was sent',
  DiskFilled: 'the disk is full',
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
