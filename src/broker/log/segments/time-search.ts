/** Looks up offsets by time. A search fails with `CORRUPT` if damage may hide its result. */

import { batchBaseOffset, batchLastOffset, batchMaxTimestamp } from '../../../protocol/record-batch.ts'
import { visitRecords } from '../../../protocol/visit-records.ts'
import type { DiskError } from '../../../world/disk.ts'
import { scanSegment } from './batch-chain.ts'
import { type RecordSearch, type Searcher, searchRecords } from './record-search.ts'
import type { Segment } from './segment.ts'

export interface TimestampedOffset {
  readonly offset: number
  readonly timestamp: number
}

export type FindDone = (error: DiskError | undefined, found: TimestampedOffset | undefined) => void

/** A search for the first record from `fromOffset` on with at least this timestamp. */
export interface TimeSearch {
  readonly fromOffset: number
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number
  readonly world: Searcher
}

/**
 * Finds the first record at or after `fromOffset` whose timestamp is at least `timestamp`, if there is one. Segments
 * that end at or below `fromOffset`, or have only older records, are not read.
 */
export function findByTime(segments: readonly Segment[], search: TimeSearch, done: FindDone): void {
  const { fromOffset, timestamp } = search
  const [segment, ...later] = segments.filter(
    (each) => each.endOffset > fromOffset && (each.maxTimestamp >= timestamp || hasUnknownTimes(each, fromOffset)),
  )
  if (segment === undefined) return done(undefined, undefined)
  findInSegment(segment, search, (error, found) => {
    // The segment's newest record may be below `fromOffset`.
    if (error === undefined && found === undefined) findByTime(later, search, done)
    else done(error, found)
  })
}

/** If the records of a batch are damaged, it finds the earliest possible offset in it. */
function findInSegment(segment: Segment, asked: TimeSearch, done: FindDone): void {
  const { fromOffset, timestamp, world } = asked
  let found: TimestampedOffset | undefined
  const search: RecordSearch = {
    world,
    wants: (bytes, at) => batchMaxTimestamp(bytes, at) >= timestamp,
    *examine(cursor, bytes, at) {
      yield* visitRecords(cursor, () => {
        if (cursor.timestamp < timestamp || cursor.offset < fromOffset) return true
        found = { offset: cursor.offset, timestamp: cursor.timestamp }
        return false
      })
      if (cursor.problem !== undefined) {
        found = { offset: Math.max(batchBaseOffset(bytes, at), fromOffset), timestamp: batchMaxTimestamp(bytes, at) }
      }
      return found === undefined
    },
  }
  findSearchStart(segment, asked, (error, offset) =>
    error === undefined
      ? searchRecords(segment, offset, search, (failed) => done(failed, found))
      : done(error, undefined),
  )
}

/** An offset at or before the wanted record. The time index has no checksum, so its entry counts only if the batches confirm it. */
function findSearchStart(
  segment: Segment,
  { fromOffset, timestamp, world }: TimeSearch,
  done: (error: DiskError | undefined, offset: number) => void,
): void {
  const { times } = segment
  const entry = times.floor(timestamp - 1)
  const indexedTime = times.keyAt(entry) ?? -1
  const indexedOffset = times.valueAt(entry) ?? -1
  if (indexedOffset <= fromOffset || hasUnknownTimes(segment, fromOffset)) return done(undefined, fromOffset)
  let isConfirmed = false
  scanSegment(
    { segment, from: segment.positionOf(indexedOffset).from, codecs: world.codecs },
    (bytes, at) => {
      const isIndexed = batchLastOffset(bytes, at) >= indexedOffset
      isConfirmed = isIndexed && batchMaxTimestamp(bytes, at) === indexedTime
      return !isIndexed
    },
    (error) => done(error, isConfirmed ? indexedOffset : fromOffset),
  )
}

/** Whether damage from this offset on hides timestamps. */
function hasUnknownTimes({ damage }: Segment, fromOffset: number): boolean {
  return damage.some(({ header }) => header.maxTimestamp < 0 && header.lastOffset >= fromOffset)
}

/**
 * Finds the first record with the largest timestamp at or above `startOffset`, if there is one. If the start is inside
 * a segment, that segment is scanned, because its cached maximum may belong to a deleted record.
 */
export function findMaxTimestamp(
  segments: readonly Segment[],
  startOffset: number,
  world: Searcher,
  done: FindDone,
): void {
  const live = segments.filter(({ endOffset }) => endOffset > startOffset)
  const [first, ...later] = live
  if (first === undefined) return done(undefined, undefined)
  const damaged = live.find((segment) => hasUnknownTimes(segment, startOffset))
  if (damaged !== undefined) return findMaxInSegment(damaged, startOffset, world, done)
  if (first.baseOffset >= startOffset) return findLargest(live, startOffset, world, done)
  findMaxInSegment(first, startOffset, world, (error, inFirst) => {
    if (error !== undefined) return done(error, undefined)
    findLargest(later, startOffset, world, (failed, inLater) => done(failed, largerOf(inFirst, inLater)))
  })
}

/** Like `findMaxTimestamp`, for segments that are entirely above the start. */
function findLargest(segments: readonly Segment[], fromOffset: number, world: Searcher, done: FindDone): void {
  const timestamp = segments.reduce((max, { maxTimestamp }) => Math.max(max, maxTimestamp), -1)
  if (timestamp < 0) return done(undefined, undefined)
  findByTime(segments, { fromOffset, timestamp, world }, (error, found) => {
    if (error !== undefined || found !== undefined) return done(error, found)
    // A batch that compaction has emptied keeps its timestamp, so the largest one may belong to no record.
    const scanFrom = (index: number, largest: TimestampedOffset | undefined): void => {
      const segment = segments[index]
      if (segment === undefined) return done(undefined, largest)
      findMaxInSegment(segment, Math.max(fromOffset, segment.baseOffset), world, (failed, inSegment) =>
        failed === undefined ? scanFrom(index + 1, largerOf(largest, inSegment)) : done(failed, undefined),
      )
    }
    scanFrom(0, undefined)
  })
}

/** Of two records with the same timestamp, the earlier one counts. */
function largerOf(earlier: TimestampedOffset | undefined, later: TimestampedOffset | undefined) {
  return later !== undefined && (earlier === undefined || later.timestamp > earlier.timestamp) ? later : earlier
}

/** Damaged records are skipped. */
function findMaxInSegment(segment: Segment, fromOffset: number, world: Searcher, done: FindDone): void {
  let found: TimestampedOffset | undefined
  const search: RecordSearch = {
    world,
    wants: (bytes, at) => batchMaxTimestamp(bytes, at) > (found?.timestamp ?? -1),
    *examine(cursor) {
      yield* visitRecords(cursor, () => {
        const { offset, timestamp } = cursor
        if (offset >= fromOffset && timestamp > (found?.timestamp ?? -1)) found = { offset, timestamp }
        return true
      })
      return true
    },
  }
  searchRecords(segment, fromOffset, search, (error) => done(error, found))
}
