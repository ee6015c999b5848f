/**
 * Reads whole batches from a log by offset, and looks up offsets by time.
 *
 * A read is one positional read from an index entry, cut at batch boundaries. A second read is needed if batches are
 * large, or if the first batch exceeds the limit and must still be returned (KIP-74). If compaction has emptied the end
 * of a segment, the read continues in the next one. A read returns the batches before a damaged one, and fails with `CORRUPT`
 * if there are none (`batch-chain.ts`).
 */

import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchMaxTimestamp,
  batchRecordCount,
} from '../../../protocol/record-batch.ts'
import { visitRecords } from '../../../protocol/visit-records.ts'
import { countWhile } from '../../../world/binary-search.ts'
import type { BufferPool } from '../../../world/buffer-pool.ts'
import type { Codecs } from '../../../world/codecs.ts'
import type { DiskError } from '../../../world/disk.ts'
import type { Lanes } from '../../../world/lanes.ts'
import type { LogRules } from '../rules.ts'
import { BatchChain } from './batch-chain.ts'
import { findBatchStart, lookBytes } from './batch-start.ts'
import { type RecordSearch, searchRecords } from './record-search.ts'
import type { Segment } from './segment.ts'

const nothing = new Uint8Array(0)

export interface LogRead {
  /** The first offset wanted; the batch that holds it is returned whole. */
  readonly offset: number
  /** No batch that reaches past this offset (exclusive) is returned. */
  readonly upTo: number
  readonly maxBytes: number
  /** Return the first batch even if it is larger than `maxBytes`. */
  readonly atLeastOne: boolean
  /**
   * If a read finds only batches that compaction has emptied, continue to the next batch that has records. The empty
   * batches are returned only if no batch with records can be returned. Consumers need this, because some (kafkajs)
   * advance by records alone and would repeat the same fetch forever. Followers must copy every batch. Default: false.
   */
  readonly skipsEmptyBatches?: boolean
  /** The pool for the result's buffer, which the caller may return. Default: a fresh buffer. */
  readonly buffers?: BufferPool
}

export type ReadDone = (error: DiskError | undefined, batches: Uint8Array) => void

/** Reads consecutive batches from the first segment that has a batch ending at or after the offset. */
export function readLog({ rules, codecs, segments }: Omit<Place, 'segment'>, read: LogRead, done: ReadDone): void {
  const readOn = (offset: number, skipped: Uint8Array): void =>
    readFrom(
      { rules, codecs, segments, segment: segmentOf(segments, offset) },
      { ...read, offset },
      (error, batches) => {
        if (error === undefined && batches.length === 0) return done(undefined, skipped)
        if (skipped.length > 0) read.buffers?.give(skipped)
        const next = read.skipsEmptyBatches === true ? offsetAfterEmptyBatches(batches) : undefined
        if (next !== undefined && next < read.upTo) readOn(next, batches)
        else done(error, batches)
      },
    )
  readOn(read.offset, nothing)
}

/** The offset after the last of the batches; undefined if there are none, or if one of them has records. */
function offsetAfterEmptyBatches(batches: Uint8Array): number | undefined {
  let next: number | undefined
  for (let at = 0; at < batches.length; at += batchBytes(batches, at)) {
    if (batchRecordCount(batches, at) !== 0) return undefined
    next = batchLastOffset(batches, at) + 1
  }
  return next
}

interface Place {
  readonly rules: LogRules
  readonly codecs: Codecs
  /** The log's live segment list. It may change during a read. */
  readonly segments: readonly Segment[]
  readonly segment: Segment
}

function readFrom(place: Place, read: LogRead, done: ReadDone): void {
  const { rules, segment } = place
  const { cuts } = segment
  const near = segment.positionOf(read.offset)
  const from = rules.readStart?.(segment.file.path, segment.offsets, read.offset) ?? near.from
  const slack = Math.max(near.until - from, 0) + BATCH_HEADER_BYTES
  const readNear = (): void => readAt(place, from, Math.min(read.maxBytes + slack, segment.bytes - from), read, done)
  if (slack <= lookBytes(segment) || read.buffers === undefined || from !== near.from) return readNear()
  // Much data may precede the wanted batch, so locating it first is cheaper than reading all of that.
  findBatchStart({ segment, offset: read.offset, buffers: read.buffers }, (start) => {
    if (segment.cuts !== cuts) return readFrom(place, read, done)
    if (start === undefined) return readNear()
    const bytes = read.maxBytes + BATCH_HEADER_BYTES
    readAt(place, start, Math.min(bytes, segment.bytes - start), read, done)
  })
}

function readAt(place: Place, from: number, bytes: number, asked: LogRead, done: ReadDone): void {
  const { rules, codecs, segment } = place
  const { cuts } = segment
  const chain = new BatchChain(segment, from)
  const buffer = asked.buffers?.take(bytes) ?? new Uint8Array(bytes)
  segment.file.read(from, buffer, (error, count) => {
    if (error !== undefined) return done(error, nothing)
    const read = { ...asked, upTo: rules.shownEnd(asked.upTo, segment.endOffset) }
    const { trusted, isDamaged } = chain.passAll(buffer, count, codecs)
    const start = skipTo(buffer, trusted, read.offset)
    const end = cutAt(buffer, start, trusted, read)
    if (end > start) return done(undefined, buffer.subarray(start, end))
    const isShown = start + BATCH_HEADER_BYTES <= count && batchLastOffset(buffer, start) < read.upTo
    const size = isShown ? batchBytes(buffer, start) : 0
    asked.buffers?.give(buffer)
    if (start < trusted) return done(undefined, nothing)
    // A truncation has made the positions invalid.
    if (segment.cuts !== cuts) return readFrom(place, asked, done)
    if (isDamaged) return done(rules.reportsDamage ? chain.damageAt(from + start) : undefined, nothing)
    const left = segment.bytes - from - start
    const next = left === 0 ? segmentAfter(place, read.upTo) : undefined
    if (next !== undefined) return readFrom({ ...place, segment: next }, asked, done)
    if (!isShown || (!read.atLeastOne && size > read.maxBytes)) return done(undefined, nothing)
    readAt(place, from + start, Math.min(size + BATCH_HEADER_BYTES, left), read, done)
  })
}

/** The segment that now has the offsets after those of the place's segment, if it may have records below `upTo`. */
function segmentAfter({ rules, segments, segment }: Place, upTo: number): Segment | undefined {
  const after = { baseOffset: segment.baseOffset, offset: segment.endOffset }
  return segments.find((other) => other !== segment && rules.isAhead(other, after) && other.baseOffset < upTo)
}

/** The position of the first batch that ends at or after `offset`, or the end of the last batch if there is none. */
function skipTo(buffer: Uint8Array, count: number, offset: number): number {
  let at = 0
  while (at < count && batchLastOffset(buffer, at) < offset) at += batchBytes(buffer, at)
  return at
}

/** The end of the last batch that is below `upTo` and within the size limit. */
function cutAt(buffer: Uint8Array, start: number, count: number, read: LogRead): number {
  let at = start
  while (at < count && batchLastOffset(buffer, at) < read.upTo) {
    const end = at + batchBytes(buffer, at)
    const isFirst = at === start && read.atLeastOne
    if (end - start > read.maxBytes && !isFirst) break
    at = end
  }
  return at
}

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
  readonly lanes: Lanes
}

/**
 * Finds the first record at or after `fromOffset` whose timestamp is at least `timestamp`, if there is one. Segments
 * that end at or below `fromOffset`, or have only older records, are not read.
 */
export function findByTime(segments: readonly Segment[], search: TimeSearch, done: FindDone): void {
  const { fromOffset, timestamp } = search
  const [segment, ...later] = segments.filter(
    ({ endOffset, maxTimestamp }) => endOffset > fromOffset && maxTimestamp >= timestamp,
  )
  if (segment === undefined) return done(undefined, undefined)
  findInSegment(segment, search, (error, found) => {
    // The segment's newest record may be below `fromOffset`.
    if (error === undefined && found === undefined) findByTime(later, search, done)
    else done(error, found)
  })
}

/** If the records of a batch are damaged, it finds the earliest possible offset in it. */
function findInSegment(segment: Segment, { fromOffset, timestamp, lanes }: TimeSearch, done: FindDone): void {
  let found: TimestampedOffset | undefined
  const search: RecordSearch = {
    lanes,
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
  searchRecords(segment, Math.max(fromOffset, segment.offsetBeforeTime(timestamp)), search, (error) =>
    done(error, found),
  )
}

/**
 * Finds the first record with the largest timestamp at or above `startOffset`, if there is one. If the start is inside
 * a segment, that segment is scanned, because its cached maximum may belong to a deleted record.
 */
export function findMaxTimestamp(
  segments: readonly Segment[],
  startOffset: number,
  lanes: Lanes,
  done: FindDone,
): void {
  const live = segments.filter(({ endOffset }) => endOffset > startOffset)
  const [first, ...later] = live
  if (first === undefined) return done(undefined, undefined)
  if (first.baseOffset >= startOffset) return findLargest(live, startOffset, lanes, done)
  findMaxInSegment(first, startOffset, lanes, (error, inFirst) => {
    if (error !== undefined) return done(error, undefined)
    findLargest(later, startOffset, lanes, (failed, inLater) => done(failed, largerOf(inFirst, inLater)))
  })
}

/** Like `findMaxTimestamp`, for segments that are entirely above the start. */
function findLargest(segments: readonly Segment[], fromOffset: number, lanes: Lanes, done: FindDone): void {
  const timestamp = segments.reduce((max, { maxTimestamp }) => Math.max(max, maxTimestamp), -1)
  if (timestamp < 0) return done(undefined, undefined)
  findByTime(segments, { fromOffset, timestamp, lanes }, (error, found) => {
    if (error !== undefined || found !== undefined) return done(error, found)
    // A batch that compaction has emptied keeps its timestamp, so the largest one may belong to no record.
    const scanFrom = (index: number, largest: TimestampedOffset | undefined): void => {
      const segment = segments[index]
      if (segment === undefined) return done(undefined, largest)
      findMaxInSegment(segment, Math.max(fromOffset, segment.baseOffset), lanes, (failed, inSegment) =>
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
function findMaxInSegment(segment: Segment, fromOffset: number, lanes: Lanes, done: FindDone): void {
  let found: TimestampedOffset | undefined
  const search: RecordSearch = {
    lanes,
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

/** The segment that holds `offset`, or would hold it. `segments` must be in ascending order. */
export function segmentOf(segments: readonly Segment[], offset: number): Segment {
  const count = countWhile(segments, ({ baseOffset }) => baseOffset <= offset)
  return segments[Math.max(0, count - 1)]!
}
