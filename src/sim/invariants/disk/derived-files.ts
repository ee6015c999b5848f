/** Compares the indexes, producer snapshots and epoch checkpoint of a log with its batches, for S20. */

import type { BatchHeader } from '../../../protocol/record-batch.ts'
import { simCodecs } from '../../devices/sim-codecs.ts'
import { type Batch, epochStartsIn, firstBatchFrom } from '../../facts/batch.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import type { FileName } from '../../facts/listing.ts'
import { batchesOn, checkpointEntries, type DiskSegment } from '../../facts/log-files.ts'
import type { IsExcused } from '../../model/excuses.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { lastSequenceOf } from '../../model/nodes/producers.ts'
import { knownBatches } from '../records/producers.ts'

export const INDEXES = ['index', 'timeindex', 'txnindex']
export const SEGMENT_FILES = ['log', ...INDEXES]

/** The name of a file with one of these extensions, or of an index without a segment. */
export function leftoverIn(disk: DiskView, partition: string, temporary: readonly string[]): string | undefined {
  const filesOf = (extensions: readonly string[]) => extensions.flatMap((each) => disk.withExtension(partition, each))
  const isOrphan = ({ offset }: FileName) => disk.readNumbered(partition, offset, 'log') === undefined
  return (filesOf(temporary)[0] ?? filesOf(INDEXES).find(isOrphan))?.name
}

/** The content of a segment's index, or undefined if it has none. */
export function indexFile(disk: DiskView, partition: string, offset: number, kind: string): DataView | undefined {
  const bytes = disk.readNumbered(partition, offset, kind)
  return bytes && new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

/** Each entry must map the last offset of a batch to its position, in ascending order. */
export function indexProblem(disk: DiskView, partition: string, segment: DiskSegment): string | undefined {
  const view = indexFile(disk, partition, segment.baseOffset, 'index')
  if (view === undefined) return undefined
  if (view.byteLength % 8 !== 0) return `the offset index of segment ${segment.baseOffset} has ${view.byteLength} bytes`
  let last = -1
  for (let at = 0; at < view.byteLength; at += 8) {
    const offset = segment.baseOffset + view.getInt32(at)
    const position = view.getInt32(at + 4)
    const end = segment.batches.find((batch) => batch.position === position)?.header.lastOffset
    if (end !== offset || offset <= last) {
      const truth = end === undefined ? 'no batch starts there' : `that batch ends at offset ${end}`
      const wrong = end === offset ? 'its entries are not in order' : truth
      return `the offset index of segment ${segment.baseOffset} maps offset ${offset} to position ${position}, but ${wrong}`
    }
    last = offset
  }
  return undefined
}

/** Each entry must map a new highest timestamp to the last offset of the first batch that has it. */
export function timeIndexProblem(disk: DiskView, partition: string, segment: DiskSegment): string | undefined {
  const view = indexFile(disk, partition, segment.baseOffset, 'timeindex')
  if (view === undefined) return undefined
  if (view.byteLength % 12 !== 0) return `the time index of segment ${segment.baseOffset} has ${view.byteLength} bytes`
  const { batches } = segment
  let last = -1
  /** The first batch that reaches the timestamp of the entry. Timestamps ascend, so it only moves forward. */
  let reaching = 0
  for (let at = 0; at < view.byteLength; at += 12) {
    const timestamp = int64At(view, at)
    const offset = segment.baseOffset + view.getInt32(at + 8)
    while (reaching < batches.length && batches[reaching]!.header.maxTimestamp < timestamp) reaching++
    const header = batches[reaching]?.header
    if (header?.lastOffset !== offset || header.maxTimestamp !== timestamp || timestamp <= last) {
      const first = batches.find(({ header }) => header.maxTimestamp >= timestamp)?.header
      const truth =
        first === undefined ? 'no record has such a high timestamp' : `the first such batch ends at ${first.lastOffset}`
      const wrong = first?.lastOffset === offset ? 'its entries are not in order' : truth
      return `the time index of segment ${segment.baseOffset} maps timestamp ${timestamp} to offset ${offset}, but ${wrong}`
    }
    last = timestamp
  }
  return undefined
}

/** The time index of a finished segment must end with its highest timestamp, because Kafka takes the segment's age from there. */
export function timeIndexEndProblem(disk: DiskView, partition: string, { baseOffset, batches }: DiskSegment) {
  const view = indexFile(disk, partition, baseOffset, 'timeindex')
  const indexedMs = view === undefined || view.byteLength < 12 ? -1 : int64At(view, view.byteLength - 12)
  const highestMs = batches.reduce((highest, { header }) => Math.max(highest, header.maxTimestamp), -1)
  if (indexedMs === highestMs) return undefined
  return `the time index of segment ${baseOffset} ends with ${indexedMs}, but its highest timestamp is ${highestMs}`
}

/**
 * A producer's rows must be its batches below the snapshot's offset, in order, up to its last five. Producers whose
 * batches were all deleted may be absent. A snapshot need not know a batch that compaction has removed, if the states were
 * computed from the files since that batch was appended.
 */
export function snapshotProblem(disk: DiskView, replica: Replica, fromOffset: number, isExcused: IsExcused) {
  let stored: ReadonlySet<number> | undefined
  const isKnown = ({ lastOffset }: BatchHeader): boolean => {
    if (lastOffset >= replica.forgotten.compactedEnd) return true
    stored ??= new Set(batchesOn(disk, replica.name, 0, true).map(({ header }) => header.lastOffset))
    return stored.has(lastOffset)
  }
  for (const { offset, name } of disk.numbered(replica.name, 'snapshot', fromOffset)) {
    const bytes = disk.read(replica.name, name)!
    if (oneSnapshotProblem(bytes, replica, offset, () => true) === undefined) continue
    const problem = oneSnapshotProblem(bytes, replica, offset, isKnown)
    if (!isExcused('a producer that a rebuilt state lacks', problem === undefined))
      return `the producer snapshot at ${offset} ${problem}`
  }
  return undefined
}

function oneSnapshotProblem(
  bytes: Uint8Array,
  replica: Replica,
  offset: number,
  isKnown: (header: BatchHeader) => boolean,
): string | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (bytes.length < 10 || view.getUint32(2) !== simCodecs.crc32c(bytes, 6, bytes.length)) return 'is corrupt'
  if (offset > replica.endOffset) return `is beyond the log end offset ${replica.endOffset}`
  /** Rows are read from the end; a producer's next row is below this offset. */
  const bounds = new Map<number, number>()
  for (let at = bytes.length - 46; at >= 10; at -= 46) {
    const producerId = int64At(view, at)
    const headers = replica.producers.get(producerId)?.headers
    const bound = bounds.get(producerId)
    const epoch = view.getInt16(at + 8)
    const lastSequence = view.getInt32(at + 10)
    const lastOffset = int64At(view, at + 14)
    // A compacted copy may lack batches between two rows.
    const below = bound === undefined ? offset : Math.min(bound, lastOffset + 1)
    const expected = lastBelow(headers, below, (header) => header.lastOffset <= lastOffset || isKnown(header))
    bounds.set(producerId, expected?.baseOffset ?? 0)
    const isOfMarker = lastOffset === -1 && lastSequence === -1
    if (isOfMarker && (expected === undefined || mayHaveOnlyMarker(replica, expected, epoch, offset))) continue
    const isRow = (header: BatchHeader) =>
      header.producerEpoch === epoch && header.lastOffset === lastOffset && lastSequenceOf(header) === lastSequence
    if (expected !== undefined && isRow(expected)) continue
    // A log whose removal was interrupted is known only from its files, which lack the batches that were compacted.
    const former = replica.node.removed.get(replica.name)
    if (former?.wasCleaned && lastOffset < offset && former.producers.get(producerId)?.headers.some(isRow)) continue
    const truth =
      expected && `epoch ${expected.producerEpoch}, sequence ${lastSequenceOf(expected)} at ${expected.lastOffset}`
    return `has epoch ${epoch}, sequence ${lastSequence} at ${lastOffset} for producer ${producerId}, but the log has ${truth ?? 'no batch of that producer'}`
  }
  for (const [producerId, { headers, expiredEnd }] of replica.producers) {
    const last = bounds.has(producerId) ? undefined : lastBelow(headers, offset, isKnown)
    if (last !== undefined && last.lastOffset >= Math.max(replica.startOffset, expiredEnd))
      return `lacks producer ${producerId}`
    // A restart would forget these batches, and refuse their retries. Compaction may remove all but the last.
    const newest = headers.at(-1)
    if (newest === undefined || newest.lastOffset >= offset || replica.mayBeCompacted) continue
    const oldest = knownBatches(replica, newest).find(({ baseOffset }) => baseOffset >= replica.startOffset)
    if (oldest !== undefined && oldest.baseOffset < (bounds.get(producerId) ?? 0))
      return `lacks the batch of producer ${producerId} at ${oldest.baseOffset}, which is one of its last five`
  }
  return undefined
}

/** Whether a marker below the offset has begun this epoch after the producer's last batch, or followed after that was forgotten. */
function mayHaveOnlyMarker(replica: Replica, last: BatchHeader, epoch: number, offset: number): boolean {
  const { markers, expiredEnd } = replica.producers.get(last.producerId)!
  const isLater = ({ baseOffset }: BatchHeader) => baseOffset > last.lastOffset && baseOffset < offset
  if (!markers.some(({ header }) => header.producerEpoch === epoch && isLater(header))) return false
  return epoch !== last.producerEpoch || last.lastOffset < Math.max(replica.startOffset, expiredEnd)
}

/** The last of a producer's batches that begins below the offset, among those that count. */
function lastBelow(
  headers: readonly BatchHeader[] | undefined,
  offset: number,
  counts: (header: BatchHeader) => boolean,
): BatchHeader | undefined {
  return headers?.findLast((header) => header.baseOffset < offset && counts(header))
}

/**
 * Each entry must have the first offset of its epoch, or a later one if no record that the log still has precedes it. A leader
 * writes its epoch before it appends, so an epoch may have no batches. Every epoch with flushed records must have an entry.
 */
export function epochCheckpointProblem(disk: DiskView, replica: Replica, segments: readonly DiskSegment[]) {
  const entries = disk.decoded(replica.name, 'leader-epoch-checkpoint', readEpochCheckpoint)
  if (entries === undefined) return undefined
  if (entries === 'malformed') return 'the leader-epoch checkpoint cannot be parsed'
  const noted = new Set<number>()
  const begins = epochStartsIn(replica.batches)
  // Compaction may have left a gap before the first batch that is not deleted. Only the files show where it ends.
  const isKept = ({ header }: { header: BatchHeader }) => header.lastOffset >= replica.startOffset
  const stored = segments.find(({ batches }) => batches.some(isKept))?.batches.find(isKept)?.header
  const gapEnd = Math.max(replica.startOffset, Math.min(stored?.baseOffset ?? Infinity, replica.cleanedEnd))
  const kept = replica.batches[firstBatchFrom(replica.batches, gapEnd)]?.header
  for (const { epoch, startOffset } of entries) {
    // An entry for truncated records is removed before the next append, or by the next start.
    if (replica.isTruncated && (startOffset >= replica.endOffset || replica.batches.length === 0)) continue
    const first = begins.get(epoch)
    if (first === undefined && isLeftOver(replica, epoch, startOffset)) continue
    const keptFrom = kept !== undefined && kept.leaderEpoch >= epoch ? kept.baseOffset : 0
    const highest = Math.max(first ?? 0, Math.min(replica.startOffset, replica.endOffset), keptFrom)
    // No epoch precedes 0, so it may begin in a gap that compaction has left.
    const lowest = epoch === 0 ? 0 : (first ?? 0)
    const isRight =
      first === undefined
        ? replica.epochsLed.has(epoch) && isBetweenEpochs(replica.batches, epoch, startOffset)
        : startOffset >= lowest && startOffset <= highest
    if (!isRight) {
      const truth = first === undefined ? 'no record has that epoch' : `its first record is at ${first}`
      return `the leader-epoch checkpoint says that epoch ${epoch} starts at ${startOffset}, but ${truth}`
    }
    if (startOffset < replica.checkpointedStart) {
      return `the leader-epoch checkpoint has epoch ${epoch} starting at ${startOffset}, although the log start offset was ${replica.checkpointedStart} before the last flush`
    }
    noted.add(epoch)
  }
  const missing = replica.batchesBetween(gapEnd, Infinity).find((one) => !noted.has(one.header.leaderEpoch))
  if (missing === undefined || missing.header.lastOffset >= replica.flushedEnd) return undefined
  return `the leader-epoch checkpoint lacks epoch ${missing.header.leaderEpoch}, although offset ${missing.header.baseOffset} of that epoch is flushed`
}

function readEpochCheckpoint(bytes: Uint8Array) {
  const entries = checkpointEntries(bytes)
  return entries?.map(([epoch, offset]) => ({ epoch: Number(epoch), startOffset: Number(offset) })) ?? 'malformed'
}

/**
 * Whether the entry remains from a leader that wrote nothing, or from batches that a crash took. That is harmless above the flushed
 * end, because recovery reads the records there, and the next flush writes the file again.
 */
function isLeftOver({ epochsLed, epochsLost, flushedEnd }: Replica, epoch: number, startOffset: number): boolean {
  return (epochsLed.has(epoch) || epochsLost.has(epoch)) && startOffset >= flushedEnd
}

/** Whether the offset is after the batches of all earlier epochs, and not after those of a later one. */
function isBetweenEpochs(batches: readonly Batch[], epoch: number, startOffset: number): boolean {
  const next = batches.findIndex(({ header }) => header.leaderEpoch > epoch)
  const last = batches.at(next < 0 ? -1 : next - 1)
  const isBehind = next === 0 || last === undefined || last.header.lastOffset < startOffset
  return isBehind && (next < 0 || batches[next]!.header.baseOffset >= startOffset)
}

/** Reads a big-endian int64 below 2^53. */
export function int64At(view: DataView, at: number): number {
  return view.getInt32(at) * 0x1_0000_0000 + view.getUint32(at + 4)
}
