/**
 * S2, where the records of a partition come from: in each leader epoch from the one broker that the committed metadata
 * names, and every other replica has them from there, byte for byte. Two logs with different records of one epoch at one
 * offset could never be told apart again. Sources: KIP-101, KIP-320 (a leader that was replaced and goes on), KIP-279.
 *
 * A crash in the middle of an append can leave a batch that nobody lived to tell of; a start finds it.
 */

import { sameBatch } from '../../facts/batch.ts'
import { firstBatchFrom, type GhostBatch } from '../ghost.ts'
import type { PartitionInvariant, Replica } from './partition-invariant.ts'

export function onlyTheLeaderAppendsRecords(): PartitionInvariant {
  /** Of partitions with several replicas: every batch that was ever in a log, by partition, epoch and base offset. */
  const known = new Map<string, GhostBatch>()
  return {
    name: 'S2 only the leader appends records',
    source: 'KIP-101; KIP-320; KIP-279',
    onEvent(judged, replica, event) {
      const { ghost, log, node } = replica
      if (event.type === 'LogLoaded') {
        const from = firstBatchFrom(ghost.batches, log.endOffset)
        for (const batch of ghost.batches.slice(from)) {
          const place = placeOf(log.key, batch)
          if (!known.has(place)) known.set(place, batch)
        }
      }
      if (event.type !== 'BatchAppended') return
      const batch = ghost.batches.at(-1)!
      const isOwn = ghost.role === 'leader' && ghost.leaderEpoch === batch.header.leaderEpoch
      const partition = judged.state.partitions.get(log.key)
      if (isOwn && (partition === undefined || partition.replicas.length === 1)) return
      const place = placeOf(log.key, batch)
      const first = known.get(place)
      if (first === undefined) known.set(place, batch)
      const problem = first === undefined ? strangerProblem(replica, isOwn) : differenceProblem(first, batch)
      if (problem === undefined) return
      const { leaderEpoch, baseOffset } = batch.header
      judged.broken(
        `${judged.nameOf(node)} appended offset ${baseOffset} of epoch ${leaderEpoch} to ${log.name}, ${problem}`,
        { partition: log.name, offset: baseOffset },
      )
    },
  }
}

function placeOf(key: string, { header }: GhostBatch): string {
  return `${key}/${header.leaderEpoch}/${header.baseOffset}`
}

function strangerProblem({ ghost }: Replica, isOwn: boolean): string | undefined {
  if (isOwn) return undefined
  const is = ghost.role === 'leader' ? 'leads' : 'follows'
  return `but no leader ever had that record; this node ${is} in epoch ${ghost.leaderEpoch}`
}

function differenceProblem(first: GhostBatch, batch: GhostBatch): string | undefined {
  return sameBatch(first.bytes, batch.bytes) ? undefined : 'but the leader of that epoch has a different record there'
}
