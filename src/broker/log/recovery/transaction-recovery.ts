/**
 * Rebuilds the transaction indexes of segments from their batches, if the indexes are lost or the shutdown was unclean.
 * A transaction may have begun in an earlier segment, so this starts from the producer state at the first such segment.
 */

import type { World } from '../../../world/world.ts'
import type { LogRules } from '../rules.ts'
import { walkSegment } from '../segments/log-walk.ts'
import type { Segment } from '../segments/segment.ts'
import { producersAt } from './producer-recovery.ts'

export interface TransactionRecovery {
  readonly world: World
  readonly rules: LogRules
  readonly directory: string
  /** The log's segments, ascending. */
  readonly segments: readonly Segment[]
  /** The offsets of the producer snapshots, ascending. */
  readonly snapshots: readonly number[]
  /** The segments to index, ascending; at least one. */
  readonly unindexed: readonly Segment[]
}

/** @throws {DiskError} if a file cannot be read or written. */
export async function indexAborted(recovery: TransactionRecovery): Promise<void> {
  const { world, segments, unindexed } = recovery
  const producers = await producersAt(recovery, unindexed[0]!.baseOffset)
  const last = unindexed.at(-1)!
  for (const segment of segments.slice(segments.indexOf(unindexed[0]!), segments.indexOf(last) + 1)) {
    const isUnindexed = unindexed.includes(segment)
    if (isUnindexed) segment.transactions.clear()
    await walkSegment(world, segment, segment.baseOffset, (header, marker) => {
      const ended = marker?.isAborted === true ? producers.transactionEndedBy(header) : undefined
      if (isUnindexed && ended !== undefined) segment.transactions.append(ended)
      producers.remember(header, marker)
      return true
    })
  }
}
