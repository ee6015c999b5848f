import { type Batch, sameBatch } from '../../facts/batch.ts'
import type { PartitionLog } from '../../model/nodes/node.ts'
import { protocolRule } from '../invariant.ts'

/** The state has every batch that was ever in a log, by partition, epoch and base offset. */
export const onlyTheLeaderAppendsRecords = protocolRule<Map<string, Batch>>('S2 only the leader appends records', {
  statement: 'Every batch comes from the leader of its epoch, and all replicas have the same bytes for it.',
  source: 'KIP-101; KIP-320; KIP-279',
  initial: () => new Map(),
  on: {
    BatchRecovered(known, { replica: { log }, batch }) {
      if (log !== undefined && !known.has(placeOf(log, batch))) known.set(placeOf(log, batch), batch)
    },
    BatchAppended(known, { replica: { log, node, role, leaderEpoch }, batch }) {
      if (log === undefined) return
      const { leaderEpoch: epoch, baseOffset: offset } = batch.header
      const isOwn = role === 'leader' && leaderEpoch === epoch
      const first = known.get(placeOf(log, batch))
      // A single replica reuses the offsets of records that a power loss removed, in the same epoch.
      if (isOwn && (first === undefined || log.replicationFactor === 1))
        return void known.set(placeOf(log, batch), batch)
      if (first !== undefined && sameBatch(first.bytes, batch.bytes)) return true
      const problem =
        first === undefined
          ? `no leader ever had that record; this node ${role === 'leader' ? 'leads' : 'follows'} in epoch ${leaderEpoch}`
          : 'the leader of that epoch has a different record there'
      return {
        message: `${node.name} appended offset ${offset} of epoch ${epoch} to ${log.name}, but ${problem}`,
        offset,
      }
    },
  },
})

function placeOf({ key }: PartitionLog, { header }: Batch): string {
  return `${key}/${header.leaderEpoch}/${header.baseOffset}`
}
