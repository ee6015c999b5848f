/**
 * S19 over replicas: a follower that has a record also gets the tombstone that deletes it, and one that has records of a
 * transaction gets its marker. Else it keeps for ever what the other replicas have removed, and serves it once it leads.
 *
 * A broker knows of the other replicas only who is in sync. So a cleaning may remove what a follower lacks, if it began while all
 * were in sync (the follower lost its unflushed records later), or on a node whose metadata still said so. The history is then
 * excused the row that comes back. Source: `docs/decisions/0022-tombstones-wait-for-replicas.md`.
 */

import { abortedBatches, lastRecords } from '../../facts/last-records.ts'
import { transactionsIn } from '../../facts/transactions-in.ts'
import type { GhostBatch } from '../ghost.ts'
import type { PartitionInvariant, Replica } from './partition-invariant.ts'
import type { ReplicatedLog } from './replicated-log.ts'

/** What a follower did not get, though it has what that ends. */
interface Missed {
  readonly what: 'tombstone' | 'marker'
  readonly offset: number
  /** Of the record that it keeps. */
  readonly keptOffset: number
}

export function deletionsReachEveryReplica(): PartitionInvariant {
  /** Of logs with a replica that is out of sync: where the committed metadata ended when that began. */
  const outOfSyncSince = new Map<ReplicatedLog, number>()
  /** Below this offset a cleaning was allowed to remove tombstones. */
  const allowedEnds = new Map<ReplicatedLog, number>()
  return {
    name: 'S19 deletions reach every replica',
    source: 'Kafka documentation, delete.retention.ms',
    onSettled({ state }, log, { replicas, isr }) {
      if (replicas.every((id) => isr.includes(id))) outOfSyncSince.delete(log)
      else if (!outOfSyncSince.has(log)) outOfSyncSince.set(log, state.endOffset)
    },
    onEvent(judged, replica, event) {
      const { log, node } = replica
      const allowedEnd = allowedEnds.get(log) ?? 0
      if (event.type === 'CleaningBegun') {
        const knowsOfLag = judged.ghostOf(node).imageEnd >= (outOfSyncSince.get(log) ?? Infinity)
        if (!knowsOfLag) allowedEnds.set(log, Math.max(allowedEnd, event.endOffset))
      }
      if (event.type !== 'BatchAppended') return
      for (const { what, offset, keptOffset } of missedBy(replica)) {
        if (offset < allowedEnd) log.hasMissedDeletion = true
        else {
          return judged.broken(
            `${judged.nameOf(node)} keeps offset ${keptOffset} of ${log.name} forever: the ${what} at ${offset} was removed before this replica fetched it`,
            { partition: log.name, offset },
          )
        }
      }
    },
  }
}

/** What is missing in the replica's last batch, or in the gap before it. */
function missedBy({ log, ghost }: Replica): readonly Missed[] {
  const { baseOffset, lastOffset, recordCount } = ghost.batches.at(-1)!.header
  const before = ghost.batches.at(-2)?.header
  if (before === undefined) return []
  if (baseOffset === before.lastOffset + 1 && recordCount === lastOffset - baseOffset + 1) return []
  const isNew = ({ offset }: Missed): boolean => offset > before.lastOffset && offset <= lastOffset
  const startOffset = Math.max(log.startOffset, ghost.startOffset)
  const own = ghost.batches.filter(({ header }) => header.baseOffset >= startOffset && header.recordCount > 0)
  const committed = log.batchesFrom(0)
  return [...missedTombstones(committed, own), ...missedMarkers(committed, own)].filter(isNew)
}

function missedTombstones(committed: readonly GhostBatch[], own: readonly GhostBatch[]): readonly Missed[] {
  const aborted = abortedBatches(committed)
  const table = lastRecords(committed, aborted, Infinity).below
  return [...lastRecords(own, aborted, Infinity).below].flatMap(([key, kept]) => {
    const last = table.get(key)
    if (kept.isTombstone || last?.isTombstone !== true || last.offset < kept.offset) return []
    return [{ what: 'tombstone', offset: last.offset, keptOffset: kept.offset }]
  })
}

function missedMarkers(committed: readonly GhostBatch[], own: readonly GhostBatch[]): readonly Missed[] {
  const has = new Set(own.map(({ header }) => header.baseOffset))
  return transactionsIn(committed).flatMap(({ batches, marker }) => {
    const kept = batches.find(({ header }) => has.has(header.baseOffset))
    if (kept === undefined || marker === undefined || has.has(marker.header.baseOffset)) return []
    return [{ what: 'marker', offset: marker.header.baseOffset, keptOffset: kept.header.baseOffset }]
  })
}
