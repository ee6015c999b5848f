import { batchDeleteHorizon } from '../../../protocol/record-batch.ts'
import type { Batch } from '../../facts/batch.ts'
import { abortedBatches, lastRecords } from '../../facts/last-records.ts'
import { firstOpenOffset, transactionsIn } from '../../facts/transactions-in.ts'
import type { AtReplica } from '../../model/facts.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { lastInEpoch } from '../../model/nodes/producers.ts'
import { guarantee, type Problem } from '../invariant.ts'

/** What is known about the cleanings of one replica. */
interface Cleanings {
  /** The highest offset that any of them may have reached. */
  endOffset: number
  /** The offset that the last of them has reached, or 0 if the broker may have forgotten it. */
  cleanedTo: number
  /** The latest wall time at which one began. */
  latestMs: number
  /** The lowest `delete.retention.ms` that any of them may have used. */
  deleteRetentionMs: number
  /**
   * How far each cleaning may have gone, and the wall time at which it began. One that went no further than another and began
   * no earlier is left out. A later cleaning can have an earlier time, because the clock may jump back.
   */
  readonly reached: { endOffset: number; readonly atMs: number }[]
  /**
   * The base offsets of the aborted batches that they have reached. A truncation may remove a marker that the cleaner has used, but
   * the outcome of its transaction is final, and the marker is written again.
   */
  readonly aborted: Set<number>
  /** After a truncation, or a crash that lost the end of the log, a producer's last batch may be one that was removed. */
  wasTruncated: boolean
  hasChanged: boolean
}

interface Look {
  readonly replica: Replica
  /** The batches on the disk. */
  readonly left: readonly Batch[]
  readonly known: Cleanings
}

export const compaction = guarantee<Map<Replica, Cleanings>>('S19 compaction', {
  statement:
    "Compaction touches only stable records of compacted topics, after min.compaction.lag.ms and above min.cleanable.dirty.ratio. It keeps the last value of each key and each producer's last batch, and keeps tombstones and markers for delete.retention.ms.",
  source: 'KIP-534; KIP-98; KAFKA-14055; KAFKA-8522',
  scope: 'node',
  initial: () => new Map(),
  on: {
    CleaningBegun(cleanings, { replica, endOffset }) {
      const dirtyFrom = Math.max(cleanings.get(replica)?.endOffset ?? 0, replica.startOffset)
      const known = withCleaning(cleanings.get(replica), replica, endOffset)
      cleanings.set(replica, known)
      const { name, batches, highWatermark, recentConfigs } = replica
      if (!recentConfigs.some((config) => hasPolicy(config, 'compact'))) {
        return `${name} is compacted, but its cleanup.policy is ${replica.config.cleanupPolicy}`
      }
      // As in Kafka, a restart forgets that the marker of a transaction is not committed yet.
      const offset = Math.min(highWatermark, firstOpenOffset(batches) ?? highWatermark)
      if (endOffset <= offset) return checkLag(replica, dirtyFrom, endOffset) ?? checkRatio(replica, known, endOffset)
      const what = endOffset > highWatermark ? 'the high watermark is' : 'a transaction is open from'
      return { message: `${name} is compacted up to ${endOffset}, but ${what} ${offset}`, offset }
    },
    SegmentsCleaned: markChanged,
    LogCleaned: (cleanings, { replica, endOffset }) => setCleanedTo(cleanings.get(replica), endOffset),
    LogLoaded(cleanings, fact) {
      markChanged(cleanings, fact)
      const known = cleanings.get(fact.replica)
      setCleanedTo(known, 0)
      if (known !== undefined && fact.endOffset < fact.replica.endOffset) known.wasTruncated = true
    },
    LogBegunAnew: (cleanings, { replica }) => void cleanings.delete(replica),
    LogTruncated(cleanings, { replica, endOffset }) {
      const known = cleanings.get(replica)
      if (known === undefined) return
      known.wasTruncated = true
      known.cleanedTo = 0
      known.endOffset = Math.min(known.endOffset, endOffset)
      for (const offset of known.aborted) if (offset >= endOffset) known.aborted.delete(offset)
      for (const cleaning of known.reached) cleaning.endOffset = Math.min(cleaning.endOffset, endOffset)
    },
    LogInspected(cleanings, { replica }) {
      const known = cleanings.get(replica)
      if (known?.hasChanged !== true) return
      known.hasChanged = false
      const look = { replica, known, left: replica.batchesOnDisk() }
      const problem = tableProblem(look) ?? markerProblem(look) ?? producerProblem(look)
      return problem === undefined || { ...problem, message: `${replica.name}: ${problem.message}` }
    },
  },
})

/** Checks the batches that no earlier cleaning has reached. */
function checkLag(replica: Replica, fromOffset: number, endOffset: number): Problem | undefined {
  const lagMs = Math.min(...replica.recentConfigs.map(({ minCompactionLagMs }) => minCompactionLagMs))
  if (lagMs === 0) return undefined
  const { wallMs } = replica.node
  const isYoung = ({ header: { baseOffset, maxTimestamp } }: Batch): boolean =>
    baseOffset >= fromOffset && baseOffset < endOffset && maxTimestamp > wallMs - lagMs
  const young = replica.batchesFrom(fromOffset).find(isYoung)?.header
  if (young === undefined) return undefined
  const age = `offset ${young.baseOffset} is only ${wallMs - young.maxTimestamp} ms old`
  const message = `${replica.name} is compacted up to ${endOffset}, but ${age}; min.compaction.lag.ms is ${lagMs}`
  return { message, offset: young.baseOffset }
}

/** A log is cleaned only if enough of it is dirty, unless max.compaction.lag.ms may have forced the cleaning. */
function checkRatio({ name, node, config, startOffset }: Replica, { cleanedTo }: Cleanings, endOffset: number) {
  // A full disk may leave the files of an interrupted swap or truncation behind.
  if (config.maxCompactionLagMs < node.wallMs || node.hadFullDisk) return undefined
  const disk = node.disk()
  const segments = disk.numbered(name, 'log')
  let [dirtyBytes, bytes] = [0, 0]
  for (const [index, { offset, name: file }] of segments.entries()) {
    const next = segments[index + 1]?.offset ?? Infinity
    const size = offset < endOffset && next > startOffset ? (disk.read(name, file)?.length ?? 0) : 0
    bytes += size
    if (next > cleanedTo) dirtyBytes += size
  }
  if (dirtyBytes === bytes || dirtyBytes / bytes > config.minCleanableDirtyRatio) return undefined
  const share = `only ${dirtyBytes} of its ${bytes} cleanable bytes are dirty`
  return `${name} is compacted, but ${share}; min.cleanable.dirty.ratio is ${config.minCleanableDirtyRatio}`
}

function setCleanedTo(known: Cleanings | undefined, offset: number): void {
  if (known !== undefined) known.cleanedTo = offset
}

function markChanged(cleanings: Map<Replica, Cleanings>, { replica }: AtReplica): void {
  const known = cleanings.get(replica)
  if (known !== undefined) known.hasChanged = true
}

function withCleaning(before: Cleanings | undefined, replica: Replica, endOffset: number): Cleanings {
  const { node, recentConfigs } = replica
  const known = before ?? {
    endOffset: 0,
    cleanedTo: 0,
    latestMs: 0,
    deleteRetentionMs: Infinity,
    reached: [],
    aborted: new Set<number>(),
    wasTruncated: false,
    hasChanged: false,
  }
  const atMs = node.wallMs
  if (!known.reached.some((one) => one.endOffset >= endOffset && one.atMs <= atMs))
    known.reached.push({ endOffset, atMs })
  if (replica.transactions.length > 0)
    for (const offset of abortedBatches(replica.batches)) if (offset < endOffset) known.aborted.add(offset)
  known.endOffset = Math.max(known.endOffset, endOffset)
  known.latestMs = Math.max(known.latestMs, atMs)
  known.deleteRetentionMs = Math.min(known.deleteRetentionMs, ...recentConfigs.map((one) => one.deleteRetentionMs))
  return known
}

function tableProblem(look: Look): Problem | undefined {
  const { replica, left, known } = look
  const aborted = new Set([...abortedBatches(replica.batches), ...known.aborted])
  const isInLog = ({ header }: Batch): boolean => header.lastOffset >= replica.startOffset
  const written = lastRecords(replica.batches.filter(isInLog), aborted, known.endOffset)
  const found = lastRecords(left.filter(isInLog), aborted, known.endOffset)
  for (const [key, last] of written.below) {
    const now = found.below.get(key)
    if (now?.offset === last.offset) continue
    const { offset } = last
    if (now !== undefined)
      return { message: `offset ${offset} was removed, and with it the latest value of its key`, offset }
    if (!last.isTombstone)
      return { message: `offset ${offset} was removed, although it is the last record of its key`, offset }
    const horizonMs = horizonOf(look, last.batch)
    if (known.latestMs >= horizonMs) continue
    return {
      message: `the tombstone at ${offset} was removed at ${known.latestMs}, before its delete horizon ${horizonMs}`,
      offset,
    }
  }
  const missing = written.above.find((offset, index) => found.above[index] !== offset)
  if (missing === undefined) return undefined
  return {
    message: `offset ${missing} was removed, but the log is compacted only up to ${known.endOffset}`,
    offset: missing,
  }
}

/** The earliest time at which the batch's tombstones or marker may be removed. A follower may have copied it with a horizon. */
function horizonOf({ known }: Look, { header, bytes }: Batch): number {
  const timesMs = known.reached.filter(({ endOffset }) => endOffset > header.lastOffset).map(({ atMs }) => atMs)
  return Math.min(Math.min(...timesMs) + known.deleteRetentionMs, batchDeleteHorizon(bytes, 0) ?? Infinity)
}

function markerProblem(look: Look): Problem | undefined {
  const { replica, left, known } = look
  const there = new Map(left.map((batch) => [batch.header.baseOffset, batch]))
  for (const { batches, marker } of transactionsIn(replica.batches)) {
    if (marker === undefined || marker.header.lastOffset < replica.startOffset) continue
    const offset = marker.header.baseOffset
    if ((there.get(offset)?.header.recordCount ?? 0) > 0) continue
    const alive = batches.find(({ header }) => there.has(header.baseOffset))
    if (alive !== undefined) {
      const { baseOffset } = alive.header
      return {
        message: `the marker at ${offset} was removed, but its transaction still has a batch at ${baseOffset}`,
        offset,
      }
    }
    const horizonMs = horizonOf(look, marker)
    if (known.latestMs < horizonMs) {
      return {
        message: `the marker at ${offset} was removed at ${known.latestMs}, before its delete horizon ${horizonMs}`,
        offset,
      }
    }
  }
  return undefined
}

function producerProblem({ replica, left, known }: Look): Problem | undefined {
  if (known.wasTruncated) return undefined
  const there = new Set(left.map(({ header }) => header.lastOffset))
  for (const [producerId, producer] of replica.producers) {
    const { lastOffset = -1 } = lastInEpoch(producer) ?? {}
    if (lastOffset < Math.max(replica.startOffset, producer.expiredEnd) || there.has(lastOffset)) continue
    return {
      message: `the last batch of producer ${producerId}, at ${lastOffset}, was removed`,
      offset: lastOffset,
    }
  }
  return undefined
}
