/**
 * Reads whole batches from a log by offset.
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
  batchRecordCount,
} from '../../../protocol/record-batch.ts'
import { countWhile } from '../../../world/binary-search.ts'
import type { BufferPool } from '../../../world/buffer-pool.ts'
import type { Codecs } from '../../../world/codecs.ts'
import type { DiskError } from '../../../world/disk.ts'
import type { EpochEntry } from '../checkpoint-text.ts'
import type { LogRules } from '../rules.ts'
import { BatchChain } from './batch-chain.ts'
import { findBatchStart, lookBytes } from './batch-start.ts'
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
export function readLog({ rules, codecs, segments, epochs }: LogSource, read: LogRead, done: ReadDone): void {
  const readOn = (offset: number, skipped: Uint8Array): void =>
    readFrom(
      { rules, codecs, segments, epochs, segment: segmentOf(segments, offset) },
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

/** What a read needs of a log. */
export interface LogSource {
  readonly rules: LogRules
  readonly codecs: Codecs
  /** The log's live segment list. It may change during a read. */
  readonly segments: readonly Segment[]
  readonly epochs: { readonly entries: readonly EpochEntry[] }
}

interface Place extends LogSource {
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
  findBatchStart({ segment, codecs: place.codecs, offset: read.offset, buffers: read.buffers }, (start) => {
    if (segment.cuts !== cuts) return readFrom(place, read, done)
    if (start === undefined) return readNear()
    const bytes = read.maxBytes + BATCH_HEADER_BYTES
    readAt(place, start, Math.min(bytes, segment.bytes - start), read, (error, batches) => {
      if (batches.length === 0 || batchBaseOffset(batches, 0) <= read.offset) return done(error, batches)
      // The skipped batches may not have been verified, and a wrong header among them would look like this gap.
      read.buffers?.give(batches)
      if (segment.cuts === cuts) readNear()
      else readFrom(place, read, done)
    })
  })
}

function readAt(place: Place, from: number, bytes: number, asked: LogRead, done: ReadDone): void {
  const { rules, codecs, segment } = place
  const { cuts } = segment
  const chain = new BatchChain(segment, from, place.epochs.entries)
  const length = Math.min(bytes, chain.until - from)
  const buffer = asked.buffers?.take(length) ?? new Uint8Array(length)
  segment.file.read(from, buffer, (error, count) => {
    if (error !== undefined) return done(error, nothing)
    const read = { ...asked, upTo: rules.shownEnd(asked.upTo, segment.endOffset) }
    const { trusted, isDamaged } = chain.passAll(buffer, count, rules.verifiesReads ? codecs : undefined)
    const start = skipTo(buffer, trusted, read.offset)
    const end = cutAt(buffer, start, trusted, read)
    if (end > start) return done(undefined, buffer.subarray(start, end))
    const isShown = start + BATCH_HEADER_BYTES <= count && batchLastOffset(buffer, start) < read.upTo
    const size = isShown ? batchBytes(buffer, start) : 0
    asked.buffers?.give(buffer)
    if (start < trusted) return done(undefined, nothing)
    // A truncation has made the positions invalid.
    if (segment.cuts !== cuts) return readFrom(place, asked, done)
    const { damage } = chain
    const left = (damage?.position ?? segment.bytes) - from - start
    if (isDamaged || (left === 0 && damage !== undefined && damage.header.baseOffset < read.upTo))
      return done(rules.reportsDamage ? chain.failureAt(from + start) : undefined, nothing)
    if (left === 0 && damage !== undefined) return done(undefined, nothing)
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

/** The segment that holds `offset`, or would hold it. `segments` must be in ascending order. */
export function segmentOf(segments: readonly Segment[], offset: number): Segment {
  const count = countWhile(segments, ({ baseOffset }) => baseOffset <= offset)
  return segments[Math.max(0, count - 1)]!
}
