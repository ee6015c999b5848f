/**
 * Calculates how much of a log could be cleaned now, and whether that is worthwhile.
 *
 * The dirty part begins where the last round ended, and ends with the last cleanable segment (the rule `cleanableEnd`).
 * Cleaning is worthwhile if the dirty part exceeds `min.cleanable.dirty.ratio` of the bytes to be rewritten, or has a
 * record older than `max.compaction.lag.ms`. Source: Kafka's `LogCleanerManager.cleanableOffsets`, `LogToClean`.
 */

import type { PartitionLog } from '../partition-log.ts'
import type { LogRules } from '../rules.ts'
import { timeOf } from '../segments/retention.ts'
import type { Segment } from '../segments/segment.ts'

/** A compacted log, and how much of it is committed. */
export interface CommittedLog {
  readonly log: PartitionLog
  readonly highWatermark: number
  /** Whether every replica of its partition is in sync, as far as this broker knows. */
  readonly areAllInSync: boolean
}

export interface Dirtiness {
  /** Where the dirty part begins. */
  readonly fromOffset: number
  /**
   * The round drops the batches that end below this offset, without reading most of them. It is the log start offset if a read has
   * failed in a segment that begins below it, and otherwise 0.
   */
  readonly keptFrom: number
  /** All cleanable segments in ascending order, including the clean ones. Empty if nothing is dirty. */
  readonly segments: readonly Segment[]
  /** The share of their bytes that is dirty, from 0 to 1. */
  readonly ratio: number
  readonly isWorthIt: boolean
  /** Whether tombstones and markers in these segments are removed after their delete horizon. */
  readonly removesTombstones: boolean
}

/** `nowMs` is the wall time in milliseconds. */
export function dirtinessOf(
  { log, highWatermark, areAllInSync }: CommittedLog,
  nowMs: number,
  rules: LogRules,
): Dirtiness {
  const { minCompactionLagMs, maxCompactionLagMs, minCleanableDirtyRatio } = log.config
  // The log start offset may have moved past the checkpointed offset.
  const fromOffset = Math.max(log.cleanedTo, log.startOffset)
  const finished = log.segments.slice(0, -1)
  const young = finished.find(
    (segment) => isDirty(segment, fromOffset) && minCompactionLagMs > 0 && timeOf(segment) > nowMs - minCompactionLagMs,
  )
  const end = rules.cleanableEnd({
    highWatermark,
    lastStableOffset: log.lastStableOffset(highWatermark),
    recoveryPoint: log.recoveryPoint,
    activeBase: log.segments.at(-1)!.baseOffset,
    youngBase: young?.baseOffset,
  })
  const keptFrom = keptFromOf(log)
  const segments = log.segments.filter(
    ({ baseOffset, batchesEnd }, index) =>
      (log.segments[index + 1]?.baseOffset ?? Infinity) <= end && (baseOffset >= keptFrom || batchesEnd > keptFrom),
  )
  const dirty = segments.filter((segment) => isDirty(segment, fromOffset))
  const dirtyBytes = bytesOf(dirty)
  const bytes = bytesOf(segments)
  if (dirtyBytes === 0)
    return { fromOffset, keptFrom, segments: [], ratio: 0, isWorthIt: false, removesTombstones: false }
  const ratio = dirtyBytes / bytes
  const isOverdue = dirty.some(
    ({ firstTimestamp = 0 }) => firstTimestamp > 0 && firstTimestamp < nowMs - maxCompactionLagMs,
  )
  const isWorthIt = isOverdue || ratio > minCleanableDirtyRatio
  return { fromOffset, keptFrom, segments, ratio, isWorthIt, removesTombstones: rules.removesTombstones(areAllInSync) }
}

function keptFromOf({ segments, startOffset }: PartitionLog): number {
  return segments.some(({ baseOffset, hasFailedRead }) => baseOffset < startOffset && hasFailedRead) ? startOffset : 0
}

function isDirty({ endOffset }: Segment, fromOffset: number): boolean {
  return endOffset > fromOffset
}

function bytesOf(segments: readonly Segment[]): number {
  return segments.reduce((sum, { bytes }) => sum + bytes, 0)
}
