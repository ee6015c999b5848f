import { guarantee } from '../invariant.ts'

export const leadersHaveWhatIsCommitted = guarantee('S1 leaders have what is committed', {
  statement: 'A new leader has every record that was committed in earlier epochs.',
  source: 'KIP-101; KIP-966',
  on: {
    ReplicaRoleChanged(_, { replica: { log, node, endOffset: offset }, role, leaderEpoch }) {
      const committed = role === 'leader' ? (log?.committedBefore(leaderEpoch) ?? 0) : 0
      if (offset >= committed) return committed > 0 || undefined
      const message = `${node.name} leads ${log!.name} in epoch ${leaderEpoch} with a log that ends at ${offset}, but offsets below ${committed} are committed`
      return { message, offset }
    },
  },
})
