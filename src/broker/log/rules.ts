/**
 * The log's safety rules: the decisions and the orders of durable steps on which its guarantees depend.
 *
 * `logRules` has the correct ones. Each is small on purpose, so that a mutant can replace it with a bug.
 */

import { nextSequence, REMEMBERED_BATCHES, type TimestampType } from '../../protocol/record-batch.ts'
import { DELETE_HORIZON_MAX } from '../../protocol/record-batch-selection.ts'
import { checkBatchFrame } from '../../protocol/record-batch-validation.ts'
import type { Codecs } from '../../world/codecs.ts'
import { BUSY_WAIT_MS } from '../../world/disk.ts'
import type { LogOverrides } from './overrides.ts'
import type { BatchMetadata, SequenceRange } from './producers/producer-entry.ts'
import { isWholeSnapshot } from './producers/producer-snapshot.ts'
import { isCutShort } from './segments/last-batch.ts'

/** The startup steps that involve the clean-shutdown marker. */
export type StartStep = 'remove-marker' | 'sync-log-directory' | 'load-logs'

/** The steps of a flush. A step is skipped if it has nothing to do. */
export type FlushStep = 'sync-segments' | 'checkpoint-epochs' | 'sync-partition-directory' | 'sync-log-directory'

/** The steps by which a cleaned segment replaces its sources. `sync-names` makes the earlier renames durable. */
export type SwapStep =
  'checkpoint' | 'sync-cleaned' | 'name-as-swap' | 'set-old-aside' | 'name-as-segment' | 'sync-names'

/** The offsets that limit the cleanable part of a log. */
export interface CleanableBounds {
  readonly highWatermark: number
  /** At most the high watermark. */
  readonly lastStableOffset: number
  readonly recoveryPoint: number
  /** The base offset of the active segment. */
  readonly activeBase: number
  /** The base offset of the first segment with records younger than `min.compaction.lag.ms`, if there is one. */
  readonly youngBase: number | undefined
}

/** What decides whether a marker comes too late. */
export interface MarkerEpochs {
  readonly markerEpoch: number
  /** The producer's newest epoch in the log. */
  readonly newestEpoch: number
  /** Whether the marker's epoch is above that of the transaction that it ends. */
  readonly isBumped: boolean
  /** Whether the producer has an open transaction in the log. */
  readonly isOpen: boolean
}

/** Where a reader continues after it has waited for the disk. */
export interface ReadPlace {
  /** The base offset of the segment that it has just read. */
  readonly baseOffset: number
  /** The first offset that it has not covered. */
  readonly offset: number
}

export interface LogRules extends LogOverrides {
  /**
   * The clean-shutdown marker must be durably removed before the first append, including to the metadata log. Otherwise
   * a crash would look like a clean shutdown to the next start. KAFKA-10471.
   */
  readonly startSteps: readonly StartStep[]
  /**
   * The steps before the flushed end may advance: sync the records, then the entries of new or renamed files, then the
   * entry of the directory itself. KAFKA-3968; fsync(2) on directories.
   */
  readonly flushSteps: readonly FlushStep[]
  /**
   * Whether recovery may keep the batch at `[at, end)`. Only a matching checksum shows that it was written completely.
   * Analogous to KAFKA-1112.
   */
  isBatchWhole(bytes: Uint8Array, at: number, end: number, codecs: Codecs): boolean
  /**
   * Finds the batch that `batch` repeats among the producer's last five. A retry gets the offsets of the first attempt
   * and is never appended again. KIP-98; KAFKA-5494 for the window of five.
   */
  findDuplicate(remembered: readonly BatchMetadata[], batch: SequenceRange): BatchMetadata | undefined
  /**
   * How many of each producer's latest batches a snapshot keeps: all that can be in flight. If a retry is not recognised after
   * a restart, it is refused as out of order, and Java's producer writes it again under a new epoch. KIP-98, KIP-360.
   */
  readonly snapshotBatchesMax: number
  /**
   * Whether a batch has an older epoch than its producer's newest in this log. Its sender has moved on or was replaced,
   * so the late batch must not be appended after newer ones. KIP-98, KIP-360.
   */
  isFenced(producerEpoch: number, newestEpoch: number): boolean
  /**
   * Whether a marker belongs to an earlier transaction than the producer's open or latest one. A bumped marker has the
   * epoch of the producer's next transaction, which it must not end. A repeated marker is harmless if nothing is open.
   * KIP-1228, KAFKA-19999.
   */
  isMarkerFenced(epochs: MarkerEpochs): boolean
  /**
   * Whether a marker comes from a coordinator that has been replaced. Its successor has written that marker already, so
   * this one could end a later transaction. KIP-98.
   */
  isCoordinatorFenced(coordinatorEpoch: number, newestEpoch: number): boolean
  /**
   * Whether a guard stays valid after a marker that ends transactions up to `endedEpoch`. Otherwise a batch that was
   * verified before the marker could be appended after it, and open a transaction that never ends. KIP-890.
   */
  guardSurvivesMarker(guardEpoch: number, endedEpoch: number): boolean
  /**
   * Whether an unknown producer's batch overtakes an earlier one whose verification failed. If it were appended, every
   * retry of the earlier batch would be out of order. KAFKA-14920.
   */
  overtakesUnverified(baseSequence: number, lowestSequence: number): boolean
  /**
   * Whether an unknown producer may start at this sequence number. Any is allowed (KIP-360), unless the producer has a
   * new epoch for each transaction. Then a number above 0 means that earlier batches are missing. KIP-890.
   */
  mayStartAt(baseSequence: number, bumpsEpoch: boolean): boolean
  /**
   * The timestamp from which a producer's expiry counts after a marker. If it stayed at that of the last batch, the log
   * could forget the epochs that the marker has just set, and accept a zombie's batch or marker. KAFKA-9144.
   */
  timestampAfterMarker(markerTimestamp: number, lastTimestamp: number): number
  /**
   * The first offset of a producer's open transaction after a truncation, or −1, given that according to the remaining
   * batches and that from before. A truncation may remove a transaction's first batch, or its marker.
   */
  openAfterTruncation(remaining: number, before: number): number
  /** The sequence number `count` records after `sequence`: 2^31 − 1 is followed by 0. KIP-98; KAFKA-7692. */
  sequenceAfter(sequence: number, count: number): number
  /**
   * Whether recovery may use a producer snapshot. A torn one has wrong producer state, so later batches would be
   * refused or appended twice. Analogous to KAFKA-9892.
   */
  isSnapshotWhole(bytes: Uint8Array, codecs: Codecs): boolean
  /** Whether a batch's leader epoch is a real one for recovery. −1 means none, and 0 is the first. KAFKA-10432. */
  isEpoch(leaderEpoch: number): boolean
  /**
   * Whether epochs below the start offset are removed when it advances. Otherwise followers and consumers could receive
   * an epoch end offset that is no longer in the log. KIP-101.
   */
  readonly forgetsEpochsBelowStart: boolean
  /**
   * The offset up to which a completed read may return records. It was requested up to `upTo`, and the segment now ends
   * at `segmentEnd`. Records beyond the high watermark that the reader saw must not be returned. KAFKA-9835.
   */
  shownEnd(upTo: number, segmentEnd: number): number
  /** Whether a read fails at a damaged batch. An empty result would look like the end of the log, and its reader would wait forever. */
  readonly reportsDamage: boolean
  /** Whether a read verifies the checksums. Kafka leaves that to consumers, and by default only Java's does it. */
  readonly verifiesReads: boolean
  /**
   * Whether a load keeps a damaged batch and all that follows it. If it truncated the log there and then led, its followers would
   * truncate their intact copies.
   */
  readonly keepsRecordsAfterDamage: boolean
  /**
   * Whether a power loss explains the unflushed bytes at the end of a segment, which are fewer than their header announces. No checksum
   * covers that length. If damage to it passed for a torn write, the log would lose this batch and all later segments.
   */
  readonly isCutShort: (bytes: Uint8Array) => boolean
  /**
   * Whether the outcome of a transaction is unknown if unreadable batches may hold its marker, unless an intact index has it.
   * Otherwise the producer's next marker decides it, and `read_committed` consumers get aborted records or skip committed ones.
   */
  readonly guessesNoOutcome: boolean
  /**
   * Whether a load notices that a flushed segment of a compacted log is missing. Its gap looks like one of the cleaner's, so readers would
   * skip the records without an error.
   */
  readonly noticesLostSegments: boolean
  /**
   * Whether a reader has yet to look at a segment. Only offsets can tell, because the cleaner may have merged the segment
   * that was just read, and those after it, into one that starts earlier.
   */
  isAhead(segment: { readonly baseOffset: number; readonly endOffset: number }, place: ReadPlace): boolean
  /**
   * Whether records are read again if the log was rewritten before their aborted transactions were found. The cleaner and
   * a truncation remove index entries, so the new indexes need not describe the old records. KIP-98.
   */
  readonly rereadsAfterRewrite: boolean
  /**
   * Whether the leader stamps appended batches with its own time, given the topic's timestamp type. Produce responses,
   * retention and lookups by time rely on it. KIP-32.
   */
  givesAppendTime(timestampType: TimestampType): boolean
  /**
   * The age above which a segment is rolled, given the topic's limit and the segment's jitter. The jitter only shortens the
   * limit, because retention and compaction wait for the roll. Kafka's `LogSegment.shouldRoll`; KIP-354.
   */
  rollAgeMs(ageMaxMs: number, jitterMs: number): number
  /**
   * The offset up to which a log may be cleaned. An uncommitted record may be truncated after it has superseded an
   * older one. An open transaction may still abort. And recovery treats gaps above the recovery point as data loss.
   * KIP-58, KIP-98.
   */
  cleanableEnd(bounds: CleanableBounds): number
  /**
   * Whether records are compacted by key. Control records are not: each marker ends its own transaction, although
   * markers share keys. KAFKA-14055.
   */
  isCompactedByKey(isControl: boolean): boolean
  /**
   * The earliest time at which a tombstone, or a marker without records, may be removed after the cleaner first sees
   * it. A consumer that has read the deleted records needs that long to reach it. KIP-534, KAFKA-8522.
   */
  deleteHorizon(nowMs: number, deleteRetentionMs: number): number
  /**
   * Whether a cleaning removes tombstones and markers past their horizon. An out-of-sync replica may not have them yet.
   * It would keep the deleted records permanently and serve them as leader. Kafka removes them regardless; see
   * `docs/internals/decisions/0022-tombstones-wait-for-replicas.md`.
   */
  removesTombstones(areAllInSync: boolean): boolean
  /**
   * The order of a segment swap, such that a crash at any point leaves either the old segments or the new one:
   * 1. The checkpoint comes first, so that recovery accepts the gaps.
   * 2. All `.cleaned` files are durable before any is renamed, so that recovery can recognise an unfinished swap.
   * 3. The old segments are renamed only once the new one is durable as `.swap`.
   * 4. The new one gets its final name only once the old ones cannot reappear.
   *
   * KAFKA-6264 for step 2.
   */
  readonly swapSteps: readonly SwapStep[]
  /** How long a refused rename, removal or open is repeated. On Windows, a virus scanner holds each new file for a moment. */
  readonly busyWaitMs: number
  /** Whether a file is synced in place of a directory, on a disk that cannot sync those. Otherwise a rename is never durable. */
  readonly replacesDirectorySyncs: boolean
  /** Whether names that differ only in case count as one on a disk that ignores case. Otherwise two logs share a directory. */
  readonly detectsIgnoredCase: boolean
  /**
   * Whether a load takes the producer snapshots again that a crash has lost. The log start offset may pass any segment, and only
   * the snapshot behind that segment then knows its producers. KIP-98.
   */
  readonly restoresSnapshots: boolean
}

/** The rules of the correct broker. */
export const logRules: LogRules = {
  startSteps: ['remove-marker', 'sync-log-directory', 'load-logs'],
  flushSteps: ['sync-segments', 'checkpoint-epochs', 'sync-partition-directory', 'sync-log-directory'],
  isBatchWhole(bytes, at, end, codecs) {
    return checkBatchFrame(bytes, at, end, codecs.crc32c) === undefined
  },
  findDuplicate(remembered, batch) {
    return remembered.find(
      (known) => known.firstSequence === batch.firstSequence && known.lastSequence === batch.lastSequence,
    )
  },
  snapshotBatchesMax: REMEMBERED_BATCHES,
  isFenced: (producerEpoch, newestEpoch) => producerEpoch < newestEpoch,
  isMarkerFenced: ({ markerEpoch, newestEpoch, isBumped, isOpen }) =>
    markerEpoch < newestEpoch || (markerEpoch === newestEpoch && isBumped && isOpen),
  isCoordinatorFenced: (coordinatorEpoch, newestEpoch) => coordinatorEpoch < newestEpoch,
  guardSurvivesMarker: (guardEpoch, endedEpoch) => guardEpoch > endedEpoch,
  overtakesUnverified: (baseSequence, lowestSequence) => baseSequence > lowestSequence,
  mayStartAt: (baseSequence, bumpsEpoch) => baseSequence === 0 || !bumpsEpoch,
  timestampAfterMarker: (markerTimestamp) => markerTimestamp,
  openAfterTruncation: (remaining) => remaining,
  sequenceAfter: nextSequence,
  isSnapshotWhole: isWholeSnapshot,
  isEpoch: (leaderEpoch) => leaderEpoch >= 0,
  forgetsEpochsBelowStart: true,
  shownEnd: (upTo) => upTo,
  reportsDamage: true,
  verifiesReads: true,
  keepsRecordsAfterDamage: true,
  isCutShort,
  guessesNoOutcome: true,
  noticesLostSegments: true,
  isAhead: (segment, place) => segment.endOffset > place.offset,
  rereadsAfterRewrite: true,
  givesAppendTime: (timestampType) => timestampType === 'LogAppendTime',
  rollAgeMs: (ageMaxMs, jitterMs) => ageMaxMs - jitterMs,
  cleanableEnd: ({ lastStableOffset, recoveryPoint, activeBase, youngBase = activeBase }) =>
    Math.min(lastStableOffset, recoveryPoint, activeBase, youngBase),
  isCompactedByKey: (isControl) => !isControl,
  deleteHorizon: (nowMs, deleteRetentionMs) => Math.min(nowMs + deleteRetentionMs, DELETE_HORIZON_MAX),
  removesTombstones: (areAllInSync) => areAllInSync,
  busyWaitMs: BUSY_WAIT_MS,
  replacesDirectorySyncs: true,
  detectsIgnoredCase: true,
  restoresSnapshots: true,
  swapSteps: [
    ...(['checkpoint', 'sync-cleaned', 'sync-names', 'name-as-swap', 'sync-names'] as const),
    ...(['set-old-aside', 'sync-names', 'name-as-segment', 'sync-names'] as const),
  ],
}
