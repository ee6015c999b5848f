/** Estimates the bytes between two offsets of a log from its indexes, so that a delayed fetch need not read them. */

import type { Segment } from './segment.ts'

/**
 * The bytes in `[fromOffset, endOffset)`, overestimated by at most the distance of two index entries. Returns `many` if
 * the range spans segments: one read covers only one segment, so waiting would not help.
 */
export function availableBytes(segments: readonly Segment[], fromOffset: number, endOffset: number): number | 'many' {
  if (fromOffset >= endOffset) return 0
  const segment = segments.findLast(({ baseOffset }) => baseOffset <= fromOffset) ?? segments[0]!
  if (segment.endOffset < endOffset) return 'many'
  const end = segment.endOffset === endOffset ? segment.bytes : segment.positionOf(endOffset).until
  return end - segment.positionOf(fromOffset).from
}
