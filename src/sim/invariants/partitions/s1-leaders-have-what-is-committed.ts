/**
 * S1, of partitions: whoever leads has everything that was committed before its epoch. A broker may learn late that it
 * led an epoch, when later ones have committed more. Sources: KIP-101, KIP-966; "leader completeness" of Raft §5.4.
 */

import type { PartitionInvariant } from './partition-invariant.ts'

export function leadersHaveWhatIsCommitted(): PartitionInvariant {
  return {
    name: 'S1 leaders have what is committed',
    source: 'KIP-101; KIP-966',
    onEvent(judged, { log, node, ghost }, event) {
      if (event.type !== 'ReplicaRoleChanged' || event.role !== 'leader') return
      const committed = log.committedBefore(event.leaderEpoch)
      const { endOffset } = ghost
      if (endOffset >= committed) return
      judged.broken(
        `${judged.nameOf(node)} leads ${log.name} in epoch ${event.leaderEpoch} with a log that ends at ${endOffset}, but offsets below ${committed} are committed`,
        { partition: log.name, offset: endOffset },
      )
    },
  }
}
