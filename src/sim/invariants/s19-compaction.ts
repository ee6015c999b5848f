/**
 * S19: what a cleaner leaves of a log says what the log said. For every key the last value below the point up to which it was
 * cleaned is there, and nothing that was deleted comes back; above that point nothing is missing. A cleaner begins with nothing at
 * or above the high watermark, nor with a transaction that is open. A tombstone stays for `delete.retention.ms` after the first
 * cleaning that met it; a marker as long as any batch of its transaction, and then as long again. The last batch of each
 * producer stays, if need be empty. That offsets are preserved is for S20.
 *
 * Sources: KIP-534, KIP-98, KAFKA-14055, KAFKA-8522, KAFKA-6264.
 */

import { batchDeleteHorizon } from '../../protocol/record-batch.ts'
import { abortedBatches, lastRecords } from '../facts/last-records.ts'
import { type DiskBatch, segmentsOn } from '../facts/log-files.ts'
import { firstOpenOffset, transactionsIn } from '../facts/transactions-in.ts'
import type { GhostBatch, GhostPartition } from './ghost.ts'
import type { Invariant, Judged } from './invariant.ts'

/** What is known of the cleanings of a partition. */
interface Cleanings {
  /** Up to where any of them may have come. */
  endOffset: number
  /** The latest wall time at which one began. */
  latestMs: number
  /** Each that came further than all before, with the wall time at which it began; ascending. */
  readonly reached: { readonly endOffset: number; readonly atMs: number }[]
  /** Whether the log was cut since, so that what was once a producer's last batch may be gone. */
  wasCut: boolean
  /** Whether the log is to be looked at. */
  isDue: boolean
}

export function compaction(): Invariant {
  const cleanings = new Map<string, Cleanings>()
  return {
    name: 'S19 compaction',
    source: 'KIP-534; KIP-98; KAFKA-14055; KAFKA-8522; KAFKA-6264',
    onEvent(judged, event) {
      if (!('partition' in event)) return
      const { partition } = event
      const known = cleanings.get(partition)
      switch (event.type) {
        case 'CleaningBegun':
          checkBegun(judged, partition, event.endOffset)
          cleanings.set(partition, begun(known, event.endOffset, judged.wallMs()))
          return
        case 'SegmentsCleaned':
        case 'LogLoaded':
          if (known !== undefined) known.isDue = true
          return
        case 'LogTruncated':
          if (known !== undefined) cut(known, event.endOffset)
          return
        case 'LogBegunAnew':
          cleanings.delete(partition)
          return
        case 'ReplicaRoleChanged':
          // A topic made anew under the name begins with nothing.
          if (event.role === 'none' || judged.ghost.partition(partition).topicId !== event.topicId) {
            cleanings.delete(partition)
          }
          return
        default:
          return
      }
    },
    recompute(judged, disk, partition) {
      const known = cleanings.get(partition)
      if (known === undefined || !known.isDue) return
      known.isDue = false
      const ghost = judged.ghost.partition(partition)
      const left = segmentsOn(disk, partition).flatMap(({ batches }) => batches)
      const look = { ghost, left, known, deleteRetentionMs: judged.compactionOf(partition).deleteRetentionMs }
      const problem = tableProblem(look) ?? markerProblem(look) ?? producerProblem(look)
      if (problem !== undefined)
        judged.broken(`${partition}: ${problem.message}`, { partition, offset: problem.offset })
    },
  }
}

function checkBegun(judged: Judged, partition: string, endOffset: number): void {
  const { batches, highWatermark } = judged.ghost.partition(partition)
  // A start no longer knows of a transaction that its marker has yet to be committed, as in Kafka.
  const stable = Math.min(highWatermark, firstOpenOffset(batches) ?? highWatermark)
  if (endOffset <= stable) return
  const what = endOffset > highWatermark ? 'the high watermark is' : 'a transaction is open from'
  judged.broken(`${partition} is compacted up to ${endOffset}, but ${what} ${stable}`, { partition, offset: stable })
}

function begun(known: Cleanings | undefined, endOffset: number, atMs: number): Cleanings {
  const cleanings = known ?? { endOffset: 0, latestMs: 0, reached: [], wasCut: false, isDue: false }
  if (endOffset > cleanings.endOffset) cleanings.reached.push({ endOffset, atMs })
  cleanings.endOffset = Math.max(cleanings.endOffset, endOffset)
  cleanings.latestMs = Math.max(cleanings.latestMs, atMs)
  return cleanings
}

function cut(known: Cleanings, endOffset: number): void {
  known.wasCut = true
  known.endOffset = Math.min(known.endOffset, endOffset)
  while ((known.reached.at(-1)?.endOffset ?? 0) > endOffset) known.reached.pop()
}

interface Look {
  /** As it was written. */
  readonly ghost: GhostPartition
  /** What lies on the disk. */
  readonly left: readonly DiskBatch[]
  readonly known: Cleanings
  readonly deleteRetentionMs: number
}

interface Problem {
  readonly message: string
  readonly offset: number
}

function tableProblem(look: Look): Problem | undefined {
  const { ghost, left, known } = look
  const aborted = abortedBatches(ghost.batches)
  const counted = ghost.batches.filter(({ header }) => header.lastOffset >= ghost.startOffset)
  const written = lastRecords(counted, aborted, known.endOffset)
  const found = lastRecords(left, aborted, known.endOffset)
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

/** From when on what may go of the batch may be gone. A follower may have it with a horizon. */
function horizonOf({ known, deleteRetentionMs }: Look, { header, bytes }: GhostBatch): number {
  const met = known.reached.find(({ endOffset }) => endOffset > header.lastOffset)
  return Math.min((met?.atMs ?? Infinity) + deleteRetentionMs, batchDeleteHorizon(bytes, 0) ?? Infinity)
}

function markerProblem(look: Look): Problem | undefined {
  const { ghost, left, known } = look
  const there = new Map(left.map((batch) => [batch.header.baseOffset, batch]))
  for (const { batches, marker } of transactionsIn(ghost.batches)) {
    if (marker === undefined || marker.header.lastOffset < ghost.startOffset) continue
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

function producerProblem({ ghost, left, known }: Look): Problem | undefined {
  if (known.wasCut) return undefined
  const there = new Set(left.map(({ header }) => header.lastOffset))
  for (const [producerId, headers] of ghost.headersOf) {
    const { lastOffset } = headers.at(-1)!
    if (lastOffset < ghost.startOffset || there.has(lastOffset)) continue
    return {
      message: `the last batch of producer ${producerId}, at ${lastOffset}, was removed`,
      offset: lastOffset,
    }
  }
  return undefined
}
