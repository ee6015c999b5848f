/** Finds the batches that were committed twice because a leader never had their first copy. See `RepeatedBatch`. */

import { BATCH_HEADER_BYTES } from '../../../protocol/record-batch.ts'
import type { RepeatedBatch } from '../../../workloads/checker/repeated-batches.ts'
import { sameBytes } from '../../facts/log-files.ts'
import type { GhostBatch } from '../ghost.ts'
import type { ReplicatedLog } from './replicated-log.ts'

/** A first copy counts only if a leader's log began above it, and at or below the second copy. */
export function repeatedBatches(log: ReplicatedLog): readonly RepeatedBatch[] {
  if (log.leaderRestarts.size === 0) return []
  const batches = log.batchesFrom(0).filter(({ header }) => header.producerId >= 0 && !header.isControl)
  const restarts = [...log.leaderRestarts]
  return batches.flatMap((second) => {
    const { baseOffset: secondOffset, recordCount } = second.header
    const unknownBelow = Math.max(0, ...restarts.filter((offset) => offset <= secondOffset))
    const first = batches.find((batch) => batch.header.lastOffset < unknownBelow && hasSameRecords(batch, second))
    return first === undefined
      ? []
      : [{ key: log.name, firstOffset: first.header.baseOffset, secondOffset, recordCount }]
  })
}

function hasSameRecords(one: GhostBatch, other: GhostBatch): boolean {
  const recordsOf = ({ bytes }: GhostBatch) => bytes.subarray(BATCH_HEADER_BYTES)
  return one.header.producerId === other.header.producerId && sameBytes(recordsOf(one), recordsOf(other))
}
