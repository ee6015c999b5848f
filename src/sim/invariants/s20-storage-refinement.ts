/**
 * S20: what lies on the disk is what was appended, and everything derived from it is what can be derived again.
 *
 * Per partition: whole batches without garbage, offsets without gap, byte for byte those appended, or where the topic is
 * compacted what a cleaner left of them (what that must be: S19); every entry of the
 * indexes names a batch, and the largest timestamp up to it; producer snapshots hold each producer's last batch before
 * them; the leader-epoch checkpoint names the first offset of each epoch. Recomputed when logs were loaded, at sampled
 * instants and at the end. Sources: KAFKA-10471, KAFKA-3919, KAFKA-1112; Kafka's storage format.
 */

import { isCompacted } from '../../broker/config/topic-settings.ts'
import { sameBatch } from '../facts/batch.ts'
import type { DiskView } from '../facts/disk-view.ts'
import { type DiskSegment, sameBytes, segmentsOn } from '../facts/log-files.ts'
import { epochCheckpointProblem, indexProblem, snapshotProblem, timeIndexProblem } from './disk/derived-files.ts'
import { firstBatchFrom, type GhostPartition } from './ghost.ts'
import type { Invariant } from './invariant.ts'

export function storageRefinement(): Invariant {
  let hasAppended = false
  return {
    name: 'S20 storage refinement',
    source: 'KAFKA-10471; KAFKA-3919; KAFKA-1112',
    onEvent(judged, event) {
      // Recovery is skipped only where nothing was appended since a clean stop closed the logs.
      if (event.type === 'BatchAppended') hasAppended = true
      if (event.type === 'LogsClosing') hasAppended = false
      if (event.type === 'BrokerStarting' && event.clean && hasAppended) {
        judged.broken('the broker assumes a clean shutdown, although records were appended after the last one')
      }
    },
    recompute(judged, disk, partition) {
      const isCleaned = isCompacted(judged.compactionOf(partition))
      const problem = partitionProblem(disk, judged.ghost.partition(partition), isCleaned)
      if (problem === undefined) return judged.ghost.verified(partition)
      judged.broken(`${partition}: ${problem.message}`, { partition, ...problem.where })
    },
  }
}

interface Problem {
  readonly message: string
  readonly where: { readonly offset?: number; readonly about: string }
}

function partitionProblem(disk: DiskView, ghost: GhostPartition, isCleaned: boolean): Problem | undefined {
  const segments = segmentsOn(disk, ghost.name, ghost.verifiedFrom)
  const problem = isCleaned ? cleanedProblem(segments, ghost) : batchesProblem(segments, ghost)
  if (problem !== undefined) return problem
  for (const segment of segments) {
    const derived = [
      ['offset index', indexProblem(disk, ghost.name, segment)],
      ['time index', timeIndexProblem(disk, ghost.name, segment)],
    ] as const
    for (const [about, message] of derived) {
      if (message !== undefined) return { message, where: { offset: segment.baseOffset, about } }
    }
  }
  const snapshots = snapshotProblem(disk, ghost)
  if (snapshots !== undefined) return { message: snapshots, where: { about: 'producer snapshot' } }
  const epochs = epochCheckpointProblem(disk, ghost)
  return epochs === undefined ? undefined : { message: epochs, where: { about: 'epoch checkpoint' } }
}

function batchesProblem(segments: readonly DiskSegment[], ghost: GhostPartition): Problem | undefined {
  let next = segments[0]?.baseOffset ?? 0
  const first = Math.max(ghost.startOffset, ghost.verifiedFrom)
  if (next > first)
    return problemAt(`the log on disk starts at ${next}, but should have records from ${first} on`, first)
  let at = firstBatchFrom(ghost.batches, next)
  for (const { baseOffset, batches, garbageBytes } of segments) {
    if (baseOffset !== next)
      return problemAt(`a segment starts at ${baseOffset}, but the previous one ends at ${next}`, next)
    for (const { header, bytes } of batches) {
      const appended = ghost.batches[at]
      if (header.baseOffset !== next) return problemAt(`offset ${next} is missing`, next)
      if (appended === undefined || appended.header.baseOffset !== next)
        return problemAt(`offset ${next} was never appended`, next)
      if (!sameBytes(bytes, appended.bytes)) return problemAt(`offset ${next} differs from what was appended`, next)
      next = header.lastOffset + 1
      at++
    }
    if (garbageBytes > 0) return problemAt(`${garbageBytes} bytes at offset ${next} are not a valid batch`, next)
  }
  return next < ghost.endOffset
    ? problemAt(`the log on disk ends at ${next}, but records were appended up to ${ghost.endOffset}`, next)
    : undefined
}

/** As `batchesProblem`, where batches may lack, or some of their records, but for the last batch of a segment. */
function cleanedProblem(segments: readonly DiskSegment[], ghost: GhostPartition): Problem | undefined {
  let next = segments[0]?.baseOffset ?? 0
  const first = Math.max(ghost.startOffset, ghost.verifiedFrom)
  if (next > first)
    return problemAt(`the log on disk starts at ${next}, but should have records from ${first} on`, first)
  for (const { baseOffset: base, batches, garbageBytes } of segments) {
    if (base !== next) return problemAt(`a segment starts at ${base}, but the previous one ends at ${next}`, next)
    for (const { header, bytes } of batches) {
      const { baseOffset, lastOffset } = header
      const appended = ghost.batches[firstBatchFrom(ghost.batches, baseOffset)]
      if (baseOffset < next) return problemAt(`offset ${baseOffset} is out of order after ${next}`, baseOffset)
      if (appended?.header.baseOffset !== baseOffset)
        return problemAt(`offset ${baseOffset} was never appended`, baseOffset)
      if (!sameBatch(bytes, appended.bytes))
        return problemAt(`offset ${baseOffset} differs from what was appended`, baseOffset)
      next = lastOffset + 1
    }
    if (garbageBytes > 0) return problemAt(`${garbageBytes} bytes at offset ${next} are not a valid batch`, next)
  }
  // The log may have been cut in a gap.
  const isLacking = firstBatchFrom(ghost.batches, next) < ghost.batches.length
  return isLacking
    ? problemAt(`the log on disk ends at ${next}, but records were appended up to ${ghost.endOffset}`, next)
    : undefined
}

function problemAt(message: string, offset: number): Problem {
  return { message, where: { offset, about: 'records' } }
}
