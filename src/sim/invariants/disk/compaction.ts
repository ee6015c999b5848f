import { batchDeleteHorizon } from '../../../protocol/record-batch.ts'
import { type Batch, batchAt } from '../../facts/batch.ts'
import { abortedBatches, lastRecords } from '../../facts/last-records.ts'
import { firstOpenOffset, transactionsIn } from '../../facts/transactions-in.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { lastInEpoch } from '../../model/nodes/producers.ts'
import { checkEach, guarantee, type Outcome, type Problem } from '../invariant.ts'
import { isAllowedBySettings } from '../replaced-settings.ts'

/** What is known about the cleanings of one replica. */
class Cleanings {
  /** The highest offset that any of them may have reached. */
  endOffset = 0
  /** The same, without the offsets that a crash has taken since. New records there have superseded nothing. */
  mappedEnd = 0
  /** The latest wall time at which one began. */
  latestMs = 0
  /** The lowest `delete.retention.ms` that any of them may have used. */
  deleteRetentionMs = Infinity
  /**
   * How far each cleaning may have gone, and the wall time at which it began. One that went no further than another and began
   * no earlier is left out. A later cleaning can have an earlier time, because the clock may jump back.
   */
  readonly reached: { endOffset: number; readonly atMs: number }[] = []
  /**
   * The base offsets of the aborted batches that they have reached. A truncation may remove a marker that the cleaner has used, but
   * the outcome of its transaction is final, and the marker is written again.
   */
  readonly aborted = new Set<number>()
  /**
   * The offsets of the records that one of them could remove for a later record with the same key, as of the last truncation. The repair
   * of a damaged replica truncates the later record, and copies it again.
   */
  readonly superseded = new Set<number>()
  /** After a truncation, or a crash that lost the end of the log, a producer's last batch may be one that was removed below this offset. */
  truncatedEnd = 0
  /** The log was emptied, but until the next append a crash may bring back its cleaned batches. */
  isEmptied = false
  hasChanged = false
}

export const compaction = guarantee('S19 compaction', {
  statement:
    "Compaction touches only stable records of compacted topics, after min.compaction.lag.ms and above min.cleanable.dirty.ratio. It keeps the last value of each key and each producer's last batch, and keeps tombstones and markers for delete.retention.ms.",
  source: 'KIP-534; KIP-98; KAFKA-14055; KAFKA-8522',
  readsFiles: true,
  scope: 'replica',
  initial: () => new Cleanings(),
  CleaningBegun(known, { replica, endOffset }, model) {
    const dirtyFrom = Math.max(known.endOffset, replica.startOffset)
    noteCleaning(known, replica, endOffset)
    const { name, highWatermark } = replica
    if (!isAllowedBySettings(model, replica, (config) => hasPolicy(config, 'compact'))) {
      return `${name} is compacted, but its cleanup.policy is ${replica.config.cleanupPolicy}`
    }
    // As in Kafka, a restart forgets that a marker is not committed yet.
    const stableEnd = (batches: readonly Batch[]) => Math.min(highWatermark, firstOpenOffset(batches) ?? highWatermark)
    const offset = stableEnd(replica.batchesFrom(replica.forgotten.deletedEnd))
    if (endOffset <= offset) {
      model.isExcused('a producer that a rebuilt state lacks', endOffset > stableEnd(replica.batches))
      return checkLag(replica, dirtyFrom, endOffset) ?? checkRatio(replica, endOffset, model)
    }
    const what = endOffset > highWatermark ? 'the high watermark is' : 'a transaction is open from'
    return { message: `${name} is compacted up to ${endOffset}, but ${what} ${offset}`, offset }
  },
  SegmentsCleaned: (known) => void Object.assign(known, { hasChanged: true }),
  LogLoaded(known, { replica, startOffset, endOffset }) {
    if (startOffset < replica.restartOffset) known.isEmptied = false
    if (known.reached.length === 0) return
    known.hasChanged = true
    if (endOffset < replica.endOffset) noteTruncation(known, replica, endOffset)
  },
  LogBegunAnew(known, { replica }) {
    // Any prefix may return.
    noteSuperseded(known, replica)
    known.isEmptied = true
  },
  BatchAppended(known) {
    if (known.isEmptied) Object.assign(known, new Cleanings())
  },
  LogTruncated(known, { replica, endOffset }) {
    noteTruncation(known, replica, endOffset)
    known.endOffset = Math.min(known.endOffset, endOffset)
    for (const offset of known.aborted) if (offset >= endOffset) known.aborted.delete(offset)
    for (const cleaning of known.reached) cleaning.endOffset = Math.min(cleaning.endOffset, endOffset)
  },
  LogInspected(known, { replica }, model) {
    if (!known.hasChanged || known.reached.length === 0) return
    known.hasChanged = false
    const left = replica.batchesOnDisk()
    const problem = checkEach([tableProblem, markerProblem, producerProblem], (check) =>
      check(known, replica, left, model),
    )
    return typeof problem !== 'object' || { ...problem, message: `${replica.name}: ${problem.message}` }
  },
})

/** Checks the batches that no earlier cleaning has reached. */
function checkLag(replica: Replica, fromOffset: number, endOffset: number): Problem | undefined {
  const lagMs = Math.min(...replica.recentConfigs.map(({ minCompactionLagMs }) => minCompactionLagMs))
  if (lagMs === 0) return undefined
  const { wallMs } = replica.node
  const young = replica.batchesBetween(fromOffset, endOffset).find((one) => one.header.maxTimestamp > wallMs - lagMs)
  if (young === undefined) return undefined
  const { baseOffset: offset, maxTimestamp } = young.header
  const message = `${replica.name} is compacted up to ${endOffset}, but offset ${offset} is only ${wallMs - maxTimestamp} ms old; min.compaction.lag.ms is ${lagMs}`
  return { message, offset }
}

/** A log is cleaned only if enough of it is dirty, unless max.compaction.lag.ms may have forced the cleaning. */
function checkRatio({ name, node, config, startOffset, cleanedTo }: Replica, endOffset: number, { isExcused }: Model) {
  if (config.maxCompactionLagMs < node.wallMs) return undefined
  const disk = node.disk()
  const segments = disk.numbered(name, 'log')
  let dirtyBytes = 0
  let bytes = 0
  for (const [index, { offset, name: file }] of segments.entries()) {
    const next = segments[index + 1]?.offset ?? Infinity
    const size = offset < endOffset && next > startOffset ? (disk.read(name, file)?.length ?? 0) : 0
    bytes += size
    if (next > cleanedTo) dirtyBytes += size
  }
  if (dirtyBytes === bytes || dirtyBytes / bytes > config.minCleanableDirtyRatio) return undefined
  // A full disk may leave the files of an interrupted swap or truncation behind, until the next start.
  if (isExcused('missing index entries, leftover files', node.wasFullSince(node.previousEndUs))) return undefined
  const share = `only ${dirtyBytes} of its ${bytes} cleanable bytes are dirty`
  return `${name} is compacted, but ${share}; min.cleanable.dirty.ratio is ${config.minCleanableDirtyRatio}`
}

function noteTruncation(known: Cleanings, replica: Replica, endOffset: number): void {
  if (endOffset < known.mappedEnd) noteSuperseded(known, replica)
  known.mappedEnd = Math.min(known.mappedEnd, endOffset)
  known.truncatedEnd = Math.max(known.truncatedEnd, known.endOffset)
  for (const offset of known.superseded) if (offset >= endOffset) known.superseded.delete(offset)
}

function noteCleaning(known: Cleanings, replica: Replica, endOffset: number): void {
  const atMs = replica.node.wallMs
  if (!known.reached.some((one) => one.endOffset >= endOffset && one.atMs <= atMs))
    known.reached.push({ endOffset, atMs })
  if (replica.transactions.length > 0) noteAborted(known, replica, endOffset)
  known.endOffset = Math.max(known.endOffset, endOffset)
  known.mappedEnd = Math.max(known.mappedEnd, endOffset)
  known.latestMs = Math.max(known.latestMs, atMs)
  for (const one of replica.recentConfigs)
    known.deleteRetentionMs = Math.min(known.deleteRetentionMs, one.deleteRetentionMs)
}

/**
 * A power loss may end a cleaning before it has flushed a marker. The batches that it has not removed then take the outcome of
 * their producer's next marker (docs/reference/durability.md).
 */
function noteAborted(known: Cleanings, replica: Replica, endOffset: number): void {
  const aborted = abortedBatches(replica.batches)
  const hasRecords = (offset: number) => (batchAt(replica.batchesOnDisk(), offset)?.header.recordCount ?? 0) > 0
  for (const offset of known.aborted) if (!aborted.has(offset) && hasRecords(offset)) known.aborted.delete(offset)
  for (const offset of aborted) if (offset < endOffset) known.aborted.add(offset)
}

function noteSuperseded({ aborted, superseded, mappedEnd }: Cleanings, replica: Replica): void {
  const { below: last } = lastRecords(replica.batches, aborted, mappedEnd)
  for (const { header, records } of replica.batchesBetween(0, mappedEnd)) {
    if (header.isControl) continue
    for (const { key, offset } of records)
      if (key !== undefined && offset < (last.get(key)?.offset ?? 0)) superseded.add(offset)
  }
}

/** `left` has the batches on the disk. */
function tableProblem(known: Cleanings, replica: Replica, left: readonly Batch[], { isExcused }: Model): Outcome {
  const aborted = new Set([...abortedBatches(replica.batches), ...known.aborted])
  const isInLog = ({ header }: Batch): boolean => header.lastOffset >= replica.startOffset
  const written = lastRecords(replica.batches.filter(isInLog), aborted, known.endOffset)
  const found = lastRecords(left.filter(isInLog), aborted, known.endOffset)
  const removed = (offset: number, why: string) => ({ message: `offset ${offset} was removed, ${why}`, offset })
  const missing = written.above.find((offset, index) => found.above[index] !== offset)
  if (missing !== undefined) return removed(missing, `but the log is compacted only up to ${known.endOffset}`)
  return checkEach(written.below, ([key, { offset, isTombstone, batch }]) => {
    const now = found.below.get(key)
    // The first batch may begin with deleted records. As in Kafka, the cleaner does not map their keys.
    if (now?.offset === offset || offset < replica.startOffset) return undefined
    if (isExcused('a record whose successor was truncated', known.superseded.has(offset))) return undefined
    if (now !== undefined) return removed(offset, 'and with it the latest value of its key')
    if (!isTombstone) return removed(offset, 'although it is the last record of its key')
    return horizonProblem(known, 'tombstone', batch, offset)
  })
}

/** Whether a tombstone or a marker was removed too early. A follower may have copied its batch with a horizon. */
function horizonProblem(known: Cleanings, what: string, { header, bytes }: Batch, offset: number): Outcome {
  const timesMs = known.reached.filter(({ endOffset }) => endOffset > header.lastOffset).map(({ atMs }) => atMs)
  const horizonMs = Math.min(Math.min(...timesMs) + known.deleteRetentionMs, batchDeleteHorizon(bytes, 0) ?? Infinity)
  if (known.latestMs >= horizonMs) return undefined
  const message = `the ${what} at offset ${offset} was removed ${horizonMs - known.latestMs} ms before its delete horizon`
  return { message, offset }
}

function markerProblem(known: Cleanings, replica: Replica, left: readonly Batch[]): Outcome {
  return checkEach(transactionsIn(replica.batches), ({ batches, marker }) => {
    if (marker === undefined || marker.header.lastOffset < replica.startOffset) return undefined
    const offset = marker.header.baseOffset
    if ((batchAt(left, offset)?.header.recordCount ?? 0) > 0) return undefined
    const alive = batches.find(({ header }) => batchAt(left, header.baseOffset) !== undefined)?.header.baseOffset
    if (alive === undefined) return horizonProblem(known, 'marker', marker, offset)
    return { message: `the marker at ${offset} was removed, but its transaction still has a batch at ${alive}`, offset }
  })
}

function producerProblem(known: Cleanings, replica: Replica, left: readonly Batch[]): Outcome {
  return checkEach(replica.producers, ([producerId, producer]) => {
    const offset = lastInEpoch(producer)?.lastOffset ?? -1
    if (
      offset < Math.max(replica.startOffset, producer.expiredEnd, known.truncatedEnd) ||
      batchAt(left, offset) !== undefined
    )
      return
    return { message: `the last batch of producer ${producerId}, at ${offset}, was removed`, offset }
  })
}
