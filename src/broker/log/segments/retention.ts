/**
 * Decides which segments retention deletes, if `cleanup.policy` includes `delete`.
 *
 * Only whole segments are deleted, oldest first, and never past `limit` (the high watermark). A non-empty active
 * segment can be deleted too, after a roll. By size, segments are deleted while the rest is at least `retention.bytes`.
 * By time, a remaining segment is deleted if its largest timestamp, or without timestamps its last write, is older than
 * `retention.ms`. Source: Kafka's `UnifiedLog.deleteOldSegments`.
 */

import { isDeleted, type LogConfig } from '../../config/topic-settings.ts'
import { dateText } from '../../observe/date-text.ts'
import type { Segment } from './segment.ts'

/** The start offset after retention. It is the first segment's base offset if nothing is deleted. */
export function retainedStart(segments: readonly Segment[], config: LogConfig, nowMs: number, limit: number): number {
  if (!isDeleted(config)) return segments[0]!.baseOffset
  const bySize = config.retentionBytes < 0 ? 0 : surplusSegments(segments, config.retentionBytes)
  const byTime = config.retentionMs < 0 ? 0 : expiredSegments(segments.slice(bySize), nowMs - config.retentionMs)
  let start = segments[0]!.baseOffset
  for (const [index, segment] of segments.slice(0, bySize + byTime).entries()) {
    const next = segments[index + 1]?.baseOffset ?? segment.endOffset
    if (next > limit) break
    start = next
  }
  return start
}

/** A millisecond timestamp below this (in 1973) was probably meant as seconds. */
const LIKELY_SECONDS_MS = 100_000_000_000

/** Describes, for a log line, which segments retention deletes up to `start` and why. */
export function whyDeleted(segments: readonly Segment[], config: LogConfig, start: number): string {
  const gone = segments.filter((segment, at) => (segments[at + 1]?.baseOffset ?? segment.endOffset) <= start)
  const bySize = config.retentionBytes < 0 ? 0 : surplusSegments(segments, config.retentionBytes)
  const old = gone.slice(bySize)
  const reasons: string[] = []
  if (bySize > 0) reasons.push(`the remaining segments hold retention.bytes=${config.retentionBytes} or more`)
  if (old.length > 0) {
    const newestMs = Math.max(...old.map(timeOf))
    const hint = newestMs < LIKELY_SECONDS_MS ? ' (Kafka counts milliseconds; is this a time in seconds?)' : ''
    reasons.push(
      `the newest record is from ${dateText(newestMs)}${hint}, older than retention.ms=${config.retentionMs}`,
    )
  }
  const bases = gone.map(({ baseOffset }) => baseOffset)
  const which = gone.length === 1 ? `segment ${bases[0]}` : `${gone.length} segments, ${bases[0]} to ${bases.at(-1)},`
  return `${which} with offsets up to ${start - 1}: ${reasons.join('; ')}`
}

function expiredSegments(segments: readonly Segment[], before: number): number {
  const kept = segments.findIndex((segment) => segment.bytes === 0 || timeOf(segment) >= before)
  return kept < 0 ? segments.length : kept
}

/** The time of a segment's newest record, or of its last append if it has no timestamps. In ms since the Unix epoch. */
export function timeOf(segment: Segment): number {
  return segment.maxTimestamp >= 0 ? segment.maxTimestamp : segment.writtenMs
}

function surplusSegments(segments: readonly Segment[], retentionBytes: number): number {
  let surplus = segments.reduce((sum, segment) => sum + segment.bytes, 0) - retentionBytes
  let count = 0
  for (const segment of segments) {
    if (surplus < segment.bytes) break
    surplus -= segment.bytes
    count++
  }
  return count
}
