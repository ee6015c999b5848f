/**
 * Decides when the next batch starts a new segment, and at which offset.
 *
 * A segment is full if the batch would exceed its size, one of its indexes is full, or the offset does not fit in an
 * index. Its age is the difference between the timestamps of its first batch and the next one, so that a follower rolls
 * at the same batch as its leader. If the first batch has no timestamp, the wall time since the segment was opened is
 * used. In a compacted log, `max.compaction.lag.ms` also limits the age. With `segment.jitter.ms`, each segment shortens
 * the limit by a random time of its own, so replicas roll at different batches. Source: Kafka's `LogSegment.shouldRoll`,
 * `LogConfig.maxSegmentMs`.
 */

import type { BatchHeader } from '../../../protocol/record-batch.ts'
import { isCompacted, type LogConfig } from '../../config/topic-settings.ts'
import type { LogRules } from '../rules.ts'
import { OFFSET_ENTRY_BYTES, TIME_ENTRY_BYTES } from './offset-index.ts'
import type { Segment } from './segment.ts'

/** Indexes hold offsets relative to their segment's base, as an int32. */
const RELATIVE_OFFSET_MAX = 2 ** 31 - 1

/** Whether a segment that begins at `baseOffset` can hold a batch whose last offset is this. */
export function isInReach(baseOffset: number, lastOffset: number): boolean {
  return lastOffset - baseOffset <= RELATIVE_OFFSET_MAX
}

/**
 * Whether `next`, whose offsets are assigned, starts a new segment. An empty segment is rolled only if the offsets do
 * not fit.
 */
export function shouldRoll(
  active: Segment,
  next: BatchHeader,
  config: LogConfig,
  nowMs: number,
  rules: LogRules,
): boolean {
  if (!isInReach(active.baseOffset, next.lastOffset)) return true
  if (active.bytes === 0) return false
  return (
    isFull(active, next, config) || ageMs(active, next, nowMs) > rules.rollAgeMs(ageMaxMs(config), active.rollJitterMs)
  )
}

/**
 * The base offset of the new segment. It is the end of the previous batches even if compaction left a gap before
 * `next`, so that a gap between segments always indicates loss. Only if the gap is too wide for an index is it the
 * batch's own offset.
 */
export function rollOffset(active: Segment, next: BatchHeader): number {
  return isInReach(active.batchesEnd, next.lastOffset) ? active.batchesEnd : next.baseOffset
}

function isFull(active: Segment, next: BatchHeader, { segmentBytes, segmentIndexBytes }: LogConfig): boolean {
  return (
    active.bytes > segmentBytes - next.sizeBytes ||
    active.offsets.bytes + OFFSET_ENTRY_BYTES > segmentIndexBytes ||
    // Leave space for the final entry that a roll adds.
    active.times.bytes + 2 * TIME_ENTRY_BYTES > segmentIndexBytes
  )
}

function ageMaxMs(config: LogConfig): number {
  return isCompacted(config) ? Math.min(config.maxCompactionLagMs, config.segmentMs) : config.segmentMs
}

function ageMs(active: Segment, next: BatchHeader, nowMs: number): number {
  const first = active.firstTimestamp ?? -1
  return first >= 0 ? next.maxTimestamp - first : nowMs - active.openedMs
}
