/**
 * Groups the segments that the cleaner merges into one, so that segments do not keep shrinking. A group consists of
 * neighbours whose data and indexes fit within the size limits of a segment, and whose offsets one index can represent.
 * Source: Kafka's `Cleaner.groupSegmentsBySize`.
 */

import type { LogConfig } from '../../config/topic-settings.ts'
import { isInReach } from '../segments/roll.ts'
import type { Segment } from '../segments/segment.ts'

/** Splits ascending segments into groups of at least one. */
export function groupSegments(
  segments: readonly Segment[],
  { segmentBytes, segmentIndexBytes }: Pick<LogConfig, 'segmentBytes' | 'segmentIndexBytes'>,
): readonly (readonly Segment[])[] {
  const groups: Segment[][] = []
  let bytes = 0
  let offsetBytes = 0
  let timeBytes = 0
  for (const segment of segments) {
    bytes += segment.bytes
    offsetBytes += segment.offsets.bytes
    timeBytes += segment.times.bytes
    const group = groups.at(-1)
    const fits =
      bytes <= segmentBytes &&
      Math.max(offsetBytes, timeBytes) <= segmentIndexBytes &&
      group !== undefined &&
      isInReach(group[0]!.baseOffset, segment.endOffset)
    if (fits) {
      group.push(segment)
      continue
    }
    groups.push([segment])
    bytes = segment.bytes
    offsetBytes = segment.offsets.bytes
    timeBytes = segment.times.bytes
  }
  return groups
}
