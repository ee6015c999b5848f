/**
 * Loads one segment from its files, either trusting or recovering it.
 *
 * For a trusted segment, the indexes are read and sanity-checked. Only the batches from the last index entry on are
 * scanned, and indexed if needed. If anything is wrong there, the segment is recovered.
 *
 * Recovery surveys every batch (`segments/survey.ts`) and rebuilds the indexes. Neither way truncates the file: the caller decides
 * about the bytes after the last batch.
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
import { walkSegment } from '../segments/log-walk.ts'
import { type IndexColumns, parseOffsetIndex, parseTimeIndex } from '../segments/offset-index.ts'
import { isInReach } from '../segments/roll.ts'
import { markerIn, type Scan, scanBatches } from '../segments/scan.ts'
import type { Segment } from '../segments/segment.ts'
import { type Survey, surveyBatches } from '../segments/survey.ts'

export interface SegmentLoad extends Pick<Survey, 'world' | 'mayFollowGap' | 'nextBase'> {
  readonly segment: Segment
  readonly rules: LogRules
}

export interface SegmentRecovery extends SegmentLoad, Pick<Survey, 'flushedEnd'> {
  /** Called for every batch, in order. A damaged one has no bytes. */
  readonly onBatch: (header: BatchHeader, marker: EndTxnMarker | undefined, bytes?: Uint8Array, at?: number) => void
}

/** Recovers a segment, and returns the position after its last batch. */
export async function recoverSegment(load: SegmentRecovery): Promise<number> {
  const { segment, world, rules, onBatch } = load
  const { offsets, times } = await indexesToCheck(world, segment)
  const intactBytes = rules.intactBytes?.(segment.file.path, await readFile(world, segment.file))
  segment.beginRebuild(offsets, times)
  const { position } = await surveyBatches({
    ...load,
    stopsAtDamage: intactBytes !== undefined || !rules.keepsRecordsAfterDamage,
    isCutShort: rules.isCutShort,
    isWhole: (bytes, at, end, position) =>
      intactBytes === undefined ? rules.isBatchWhole(bytes, at, end, world.codecs) : position + end - at <= intactBytes,
    onBatch(header, position, bytes, at) {
      segment.account(header, position)
      onBatch(header, markerIn(bytes, at, header), bytes, at)
    },
    onDamage(damage) {
      segment.accountDamage(damage)
      onBatch(damage.header, damage.marker)
    },
  })
  segment.finishRebuild()
  return position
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
  /** False if it is known to be damaged, or lacks its offset index or its time index. Neither can be trusted without the other. */
  readonly isTailEnough: boolean
  /** Called before an index is extended or overwritten. */
  readonly beforeChange: () => Promise<void>
}

/** The result of loading a trusted segment. */
export interface TrustedSegment {
  /** The position after its last batch, and that batch. */
  readonly position: number
  readonly last: BatchHeader | undefined
  /** Whether its indexes were extended or rebuilt, so that they need a sync. */
  readonly isReindexed: boolean
  /** Whether an index was invalid, and was rebuilt from the start of the segment. */
  readonly isRebuilt: boolean
}

/** Loads a segment that a clean shutdown or a flush has made durable. */
export async function trustSegment(load: TrustedLoad): Promise<TrustedSegment> {
  const { segment } = load
  const areValid = load.isTailEnough && (await readIndexes(load))
  const tailFrom = segment.offsets.lastValue ?? 0
  const lastTimeOffset = segment.times.lastValue ?? -1
  let tail = areValid ? await walkTail(load, tailFrom, false) : undefined
  const isExtended = areValid && tail === undefined
  if (isExtended) {
    await load.beforeChange()
    segment.beginExtension()
    tail = await walkTail(load, tailFrom, true)
  }
  // The time index can only be compared with the end of the segment once the tail is known.
  if (tail?.position === segment.bytes && lastTimeOffset < segment.batchesEnd && (await hasLargestTime(load, tail)))
    return { ...tail, isRebuilt: false, isReindexed: isExtended }
  await load.beforeChange()
  let last: BatchHeader | undefined
  const onBatch = (header: BatchHeader): void => {
    last = header
  }
  const position = await recoverSegment({ ...load, flushedEnd: Infinity, onBatch })
  return { position, last, isRebuilt: true, isReindexed: true }
}

interface Tail extends Pick<TrustedSegment, 'position' | 'last'> {
  readonly maxTimestamp: number
}

/**
 * Accounts for the batches from `from` on, the batch of the last index entry, up to the first invalid one. Returns undefined if a
 * batch needs an index entry, unless `mayIndex` is true.
 */
async function walkTail(load: TrustedLoad, from: number, mayIndex: boolean): Promise<Tail | undefined> {
  const { world, rules, segment, mayFollowGap } = load
  let needsEntry = false
  let last: BatchHeader | undefined
  let maxTimestamp = -1
  const visit: Scan['visit'] = (bytes, at, end, position) => {
    const header = readBatchHeader(bytes, at)
    if (!follows(segment, header) || !rules.isBatchWhole(bytes, at, end, world.codecs)) return false
    // The batches before an index entry are not read, so the batch that it names only seems to follow a gap.
    const isAfterGap = header.baseOffset > segment.endOffset && (position > from || from === 0)
    if (isAfterGap && !mayFollowGap(header, segment.endOffset)) return false
    // Entries are missing if the disk was full when they were due, or if the interval was larger.
    needsEntry = !mayIndex && segment.isIndexDueAt(position)
    if (needsEntry) return false
    segment.account(header, position)
    last = header
    maxTimestamp = Math.max(maxTimestamp, header.maxTimestamp)
    return true
  }
  const scan = { source: segment, from, until: segment.bytes, visit }
  const position = await promised<number>(world.promises, (done) => scanBatches(scan, done))
  return needsEntry ? undefined : { position, last, maxTimestamp }
}

/** Whether the batch can follow the segment's known batches, possibly after a gap. */
function follows({ baseOffset, endOffset }: Segment, next: BatchHeader): boolean {
  return next.baseOffset >= endOffset && next.lastOffset >= next.baseOffset && isInReach(baseOffset, next.lastOffset)
}

/** Whether a batch has the largest timestamp of the time index. Retention goes by it, and followers delete what their leader does. */
async function hasLargestTime({ world, segment }: SegmentLoad, tail: Tail): Promise<boolean> {
  const { maxTimestamp, maxTimestampOffset } = segment
  let isFound = tail.maxTimestamp === maxTimestamp
  if (isFound) return true
  await walkSegment(world, segment, maxTimestampOffset, (header) => {
    isFound = header.maxTimestamp === maxTimestamp
    return header.lastOffset < maxTimestampOffset
  })
  return isFound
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
