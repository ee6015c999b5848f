/**
 * Loads one segment from its files, either trusting or recovering it.
 *
 * For a trusted segment, the indexes are read and sanity-checked. Only the batches from the last index entry on are
 * scanned, and indexed if needed.
 *
 * Recovery checks every batch (`isBatchWhole`) and requires contiguous offsets, except for gaps from compaction. It
 * truncates the segment at the first invalid batch and rebuilds the indexes.
 */

import type { EndTxnMarker } from '../../../protocol/control-records.ts'
import {
  BATCH_HEADER_BYTES,
  type BatchHeader,
  batchMagic,
  MAGIC,
  readBatchHeader,
} from '../../../protocol/record-batch.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { asDiskError, readFile } from '../files.ts'
import type { LogRules } from '../rules.ts'
import { markerIn } from '../segments/log-walk.ts'
import { type IndexColumns, parseOffsetIndex, parseTimeIndex } from '../segments/offset-index.ts'
import { isInReach } from '../segments/roll.ts'
import { scanBatches } from '../segments/scan.ts'
import type { Segment } from '../segments/segment.ts'

export interface SegmentLoad {
  readonly world: World
  readonly rules: LogRules
  readonly segment: Segment
}

export interface SegmentRecovery extends SegmentLoad {
  /** Called for every valid batch, in order. */
  readonly onBatch: (header: BatchHeader, marker: EndTxnMarker | undefined, bytes: Uint8Array, at: number) => void
  /** Whether a gap before this offset is acceptable. */
  readonly isGapTrue: (offset: number) => boolean
}

/** Recovers a segment, and returns the number of bytes truncated. */
export async function recoverSegment(load: SegmentRecovery): Promise<number> {
  const { segment, world, rules } = load
  const { offsets, times } = await indexesToCheck(world, segment)
  const intactBytes = rules.intactBytes?.(segment.file.path, await readFile(world, segment.file))
  segment.beginRebuild(offsets, times)
  let epoch = -1
  const end = await walk(load, 0, (bytes, at, batchEnd, position) => {
    const header = readBatchHeader(bytes, at)
    const isNext = follows(segment, header) && header.leaderEpoch >= epoch
    epoch = header.leaderEpoch
    if (!isNext || (header.baseOffset > segment.endOffset && !load.isGapTrue(header.baseOffset))) return false
    const isWhole =
      intactBytes === undefined
        ? rules.isBatchWhole(bytes, at, batchEnd, world.codecs)
        : position + header.sizeBytes <= intactBytes
    if (!isWhole) return false
    segment.account(header, position)
    load.onBatch(header, markerIn(bytes, at, header), bytes, at)
    return true
  })
  segment.finishRebuild()
  return cutSurplus(segment, end)
}

/** Like `parsedIndexes`, but treats an unreadable index as an invalid one. */
async function indexesToCheck(world: World, segment: Segment): ReturnType<typeof parsedIndexes> {
  try {
    return await parsedIndexes(world, segment)
  } catch (error) {
    asDiskError(error)
    return { offsets: undefined, times: undefined }
  }
}

export interface TrustedLoad extends SegmentLoad {
  /** Whether it had both its offset index and its time index. Neither can be trusted without the other. */
  readonly hasIndexes: boolean
  /** The offset at which the log is known to end, if no gap may lead past it. */
  readonly knownEnd: number | undefined
  /** Called before an index is extended or overwritten. */
  readonly beforeChange: () => Promise<void>
}

/** The result of loading a trusted segment. */
export interface TrustedSegment {
  /** The number of invalid bytes that were still truncated. */
  readonly surplus: number
  /** Whether its indexes were extended or rebuilt, so that they need a sync. */
  readonly isReindexed: boolean
  /** Whether an index was invalid, and was rebuilt from the start of the segment. */
  readonly isRebuilt: boolean
}

/** Loads a segment that a clean shutdown or a flush has made durable. */
export async function trustSegment(load: TrustedLoad): Promise<TrustedSegment> {
  const { segment } = load
  const areValid = load.hasIndexes && (await readIndexes(load))
  const tailFrom = segment.offsets.lastValue ?? 0
  const lastTimeOffset = segment.times.lastValue ?? -1
  let end = areValid ? await walkTail(load, tailFrom, false) : undefined
  const isExtended = areValid && end === undefined
  if (isExtended) {
    await load.beforeChange()
    segment.beginExtension()
    end = await walkTail(load, tailFrom, true)
  }
  // The time index can only be compared with the end of the segment once the tail is known.
  const isRebuilt = !areValid || lastTimeOffset >= segment.batchesEnd
  if (isRebuilt) {
    await load.beforeChange()
    segment.beginRebuild(undefined, undefined)
    end = await walkTail(load, 0, true)
  }
  return { surplus: cutSurplus(segment, end!), isRebuilt, isReindexed: isRebuilt || isExtended }
}

/**
 * Accounts for the batches from `from` on, the batch of the last index entry, and returns the position after the last valid one.
 * Returns undefined if a batch needs an index entry, unless `mayIndex` is true.
 */
async function walkTail(load: TrustedLoad, from: number, mayIndex: boolean): Promise<number | undefined> {
  const { segment, knownEnd = -1 } = load
  let needsEntry = false
  const end = await walk(load, from, (bytes, at, _end, position) => {
    const header = readBatchHeader(bytes, at)
    if (!follows(segment, header)) return false
    // The batches before an index entry are not read, so the batch that it names only seems to follow a gap.
    const isAfterGap = header.baseOffset > segment.endOffset && (position > from || from === 0)
    if (isAfterGap && segment.endOffset < knownEnd && knownEnd <= header.lastOffset) return false
    // Entries are missing if the disk was full when they were due, or if the interval was larger.
    needsEntry = !mayIndex && segment.isIndexDueAt(position)
    if (needsEntry) return false
    segment.account(header, position)
    return true
  })
  return needsEntry ? undefined : end
}

/** Whether the batch can follow the segment's known batches, possibly after a gap. */
function follows({ baseOffset, endOffset }: Segment, next: BatchHeader): boolean {
  return next.baseOffset >= endOffset && next.lastOffset >= next.baseOffset && isInReach(baseOffset, next.lastOffset)
}

/** Truncates the bytes after the last batch, and returns their number. */
function cutSurplus(segment: Segment, end: number): number {
  const surplus = segment.bytes - end
  segment.cut(end)
  return surplus
}

function walk(
  { world, segment }: SegmentLoad,
  from: number,
  visit: (bytes: Uint8Array, at: number, end: number, position: number) => boolean,
): Promise<number> {
  return promised(world.promises, (done) => scanBatches({ source: segment, from, until: segment.bytes, visit }, done))
}

/** Returns false if an index is malformed, or disagrees with the batch that the last offset entry names. */
async function readIndexes(load: SegmentLoad): Promise<boolean> {
  const { world, segment } = load
  const { offsets, times } = await parsedIndexes(world, segment)
  if (offsets === undefined || times === undefined) return false
  const first = await readHeader(load, 0)
  const lastOffset = offsets.keys.at(-1)
  const lastPosition = offsets.values.at(-1)
  if (lastPosition !== undefined) {
    const indexed = await readHeader(load, lastPosition)
    if (indexed === undefined || indexed.lastOffset !== lastOffset) return false
    // Only the time index knows the timestamps before this batch, so it must not be short.
    if (Math.max(indexed.maxTimestamp, first?.maxTimestamp ?? -1) > (times.keys.at(-1) ?? -1)) return false
  }
  segment.offsets.restore(offsets.keys, offsets.values)
  segment.times.restore(times.keys, times.values)
  segment.trustIndexes(first)
  return true
}

/** Parses both index files. An invalid one is undefined. @throws {DiskError} on a read error. */
async function parsedIndexes(
  world: World,
  { offsets, times, baseOffset, bytes }: Segment,
): Promise<{ readonly offsets: IndexColumns | undefined; readonly times: IndexColumns | undefined }> {
  return {
    offsets: parseOffsetIndex(await readFile(world, offsets.file), baseOffset, bytes),
    times: parseTimeIndex(await readFile(world, times.file), baseOffset, Number.MAX_SAFE_INTEGER),
  }
}

/** The header of the batch at `position`, or undefined if there is no valid header. */
async function readHeader({ world, segment }: SegmentLoad, position: number): Promise<BatchHeader | undefined> {
  const bytes = new Uint8Array(BATCH_HEADER_BYTES)
  const count = await promised<number>(world.promises, (done) => segment.file.read(position, bytes, done))
  if (count < BATCH_HEADER_BYTES || batchMagic(bytes, 0) !== MAGIC) return undefined
  const header = readBatchHeader(bytes, 0)
  return header.sizeBytes >= BATCH_HEADER_BYTES && position + header.sizeBytes <= segment.bytes ? header : undefined
}
