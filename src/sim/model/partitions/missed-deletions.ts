/** Finds the tombstones and markers that a follower skips, because compaction has removed them from its leader's log. */

import type { Batch } from '../../facts/batch.ts'
import { lastRecords } from '../../facts/last-records.ts'
import { transactionsIn } from '../../facts/transactions-in.ts'
import type { FactOf } from '../facts.ts'
import type { PartitionLog, Replica } from '../nodes/node.ts'

type Missed = Pick<FactOf<'DeletionMissed'>, 'what' | 'offset' | 'keptOffset'>

/** Returns what is missing from the replica's last batch, or from the gap before it. */
export function missedDeletions(log: PartitionLog, { batches, startOffset }: Replica): readonly Missed[] {
  const { baseOffset, lastOffset, recordCount } = batches.at(-1)!.header
  const before = batches.at(-2)?.header
  if (before === undefined) return []
  if (baseOffset === before.lastOffset + 1 && recordCount === lastOffset - baseOffset + 1) return []
  const from = Math.max(log.startOffset, startOffset)
  const own = batches.filter(({ header }) => header.baseOffset >= from && header.recordCount > 0)
  const committed = log.batchesFrom(0)
  const missed = [...missedTombstones(committed, own), ...missedMarkers(committed, own)]
  return missed.filter(({ offset }) => offset > before.lastOffset && offset <= lastOffset)
}

function missedTombstones(committed: readonly Batch[], own: readonly Batch[]): readonly Missed[] {
  // An open transaction has deleted nothing yet. After a restart, a cleaner may even act on its uncommitted abort marker.
  const undone = transactionsIn(committed).filter(({ marker, isAborted }) => isAborted || marker === undefined)
  const ignored = new Set(undone.flatMap(({ batches }) => batches.map(({ header }) => header.baseOffset)))
  const table = lastRecords(committed, ignored, Infinity).below
  return [...lastRecords(own, ignored, Infinity).below].flatMap(([key, kept]) => {
    const last = table.get(key)
    if (kept.isTombstone || last?.isTombstone !== true || last.offset < kept.offset) return []
    return [{ what: 'tombstone', offset: last.offset, keptOffset: kept.offset }]
  })
}

function missedMarkers(committed: readonly Batch[], own: readonly Batch[]): readonly Missed[] {
  const has = new Set(own.map(({ header }) => header.baseOffset))
  return transactionsIn(committed).flatMap(({ batches, marker }) => {
    const kept = batches.find(({ header }) => has.has(header.baseOffset))
    if (kept === undefined || marker === undefined || has.has(marker.header.baseOffset)) return []
    return [{ what: 'marker', offset: marker.header.baseOffset, keptOffset: kept.header.baseOffset }]
  })
}
