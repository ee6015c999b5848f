/**
 * Finds the position of a batch in a segment. It starts at the nearest offset index entry, and skips batch headers in
 * small reads.
 */

import { BATCH_HEADER_BYTES, batchBaseOffset, batchLastOffset } from '../../../protocol/record-batch.ts'
import type { BufferPool } from '../../../world/buffer-pool.ts'
import type { Codecs } from '../../../world/codecs.ts'
import { BatchChain, scanSegment } from './batch-chain.ts'
import type { Segment } from './segment.ts'

/** The size of one such read. It covers the distance between index entries unless batches are large. */
export function lookBytes({ readBytes }: Segment): number {
  return Math.ceil(readBytes / 4)
}

export interface StartSearch {
  readonly segment: Segment
  readonly offset: number
  readonly codecs: Codecs
  /** Provides the read buffers. */
  readonly buffers: BufferPool
  /** Whether the batch's own header must be checked, even if that takes another read. Default: false. */
  readonly checksHeader?: boolean
}

/**
 * Finds the position of the first batch that ends at or after the offset, starting at the batch boundary `from`. `done`
 * is called asynchronously, with undefined if there is no such batch, a read fails or a header is damaged.
 */
export function findBatchStart(
  search: StartSearch,
  done: (position: number | undefined) => void,
  from: number = search.segment.positionOf(search.offset).from,
): void {
  const { segment, offset, buffers } = search
  const slack = segment.positionOf(offset).until - from + BATCH_HEADER_BYTES
  const bytes = Math.min(slack, segment.bytes - from, lookBytes(segment))
  const buffer = buffers.take(Math.max(bytes, 0))
  const chain = new BatchChain(segment, from)
  segment.file.read(from, buffer, (error, count) => {
    const passed = error === undefined ? skipBatches(chain, buffer, count, offset) : undefined
    const isAfterGap =
      passed !== undefined && passed + BATCH_HEADER_BYTES <= count && batchBaseOffset(buffer, passed) > offset
    buffers.give(buffer)
    if (passed === undefined) return done(undefined)
    const position = from + passed
    if (isAfterGap) findVerified(search, done)
    else if (passed + BATCH_HEADER_BYTES <= count) done(position)
    else if (passed === 0 || position >= chain.until) done(undefined)
    // The next index entry is past the offset, so its batch is too.
    else if (!search.checksHeader && position === segment.positionOf(offset).until) done(position)
    else findBatchStart(search, done, position)
  })
}

/** A wrong header among the skipped batches would look like a gap, so these must be verified. */
function findVerified({ segment, offset, codecs }: StartSearch, done: (position: number | undefined) => void): void {
  scanSegment(
    { segment, codecs, from: segment.positionOf(offset).from },
    (bytes, at) => batchLastOffset(bytes, at) < offset,
    (error, position) => done(error === undefined && position < segment.bytes ? position : undefined),
  )
}

/** The total size of the batches that end before the offset, or undefined after damage. The last one may extend past the buffer. */
function skipBatches(chain: BatchChain, buffer: Uint8Array, count: number, offset: number): number | undefined {
  const from = chain.position
  let at = 0
  for (; at + BATCH_HEADER_BYTES <= count; at = chain.position - from) {
    if (!chain.pass(buffer, at)) return undefined
    if (batchLastOffset(buffer, at) >= offset) break
  }
  return at
}
