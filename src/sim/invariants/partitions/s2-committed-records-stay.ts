/**
 * S2, of partitions: where records are committed, every replica has the same ones below its high watermark, with the same
 * epochs, byte for byte; and no replica cuts off what is committed, whatever it knows of that. Sources: KIP-101 (replicas
 * with different records at one offset, a follower that truncates to its high watermark), KIP-279.
 */

import { sameBatch } from '../../facts/batch.ts'
import { firstBatchFrom, type GhostBatch } from '../ghost.ts'
import type { PartitionInvariant, PartitionJudged, Replica } from './partition-invariant.ts'

export function committedRecordsStay(): PartitionInvariant {
  return {
    name: 'S2 committed records stay',
    source: 'KIP-101; KIP-279',
    onEvent(judged, replica, event) {
      if (event.type === 'LogTruncated') checkCut(judged, replica)
      if (event.type === 'HighWatermarkMoved' || event.type === 'ReplicaRoleChanged') checkCovered(judged, replica)
    },
  }
}

/** What the high watermark covers now and did not before, as far as it was committed by then. */
function checkCovered(judged: PartitionJudged, { log, node, ghost }: Replica): void {
  const { batches, highWatermark } = ghost
  const upTo = Math.min(highWatermark, log.endOffset)
  for (let at = firstBatchFrom(batches, log.comparedTo(node)); at < batches.length; at++) {
    const batch = batches[at]!
    const { baseOffset, lastOffset } = batch.header
    if (lastOffset >= upTo) return
    const committed = log.batchAt(baseOffset)
    // What retention had deleted by then nobody has.
    if (committed === undefined || isSame(committed, batch)) continue
    const where = { partition: log.name, offset: baseOffset }
    return judged.broken(
      `${judged.nameOf(node)} has a record of epoch ${batch.header.leaderEpoch} at offset ${baseOffset} of ${log.name}, below its high watermark ${highWatermark}, but a different record is committed there, of epoch ${committed.header.leaderEpoch}`,
      where,
    )
  }
}

function checkCut(judged: PartitionJudged, { log, node, ghost }: Replica): void {
  const lost = ghost.cutOff.find((batch) => {
    // What was deleted elsewhere may go here in any way.
    if (batch.header.lastOffset < log.startOffset) return false
    const committed = log.batchAt(batch.header.baseOffset)
    return committed !== undefined && isSame(committed, batch)
  })
  if (lost === undefined) return
  const { baseOffset, leaderEpoch } = lost.header
  judged.broken(
    `${judged.nameOf(node)} truncated ${log.name} to ${ghost.endOffset} and removed the record of epoch ${leaderEpoch} at ${baseOffset}, but offsets below ${log.endOffset} are committed`,
    { partition: log.name, offset: baseOffset },
  )
}

function isSame(one: GhostBatch, other: GhostBatch): boolean {
  return one === other || sameBatch(one.bytes, other.bytes)
}
