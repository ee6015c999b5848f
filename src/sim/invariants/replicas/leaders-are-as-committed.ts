import type { Node, PartitionLog } from '../../model/nodes/node.ts'
import { checkEach, protocolRule } from '../invariant.ts'

interface State {
  /** The last epoch of each replica, by partition and node. */
  readonly epochs: Map<string, number>
  /** Leaderships that have not been compared with the committed metadata yet. */
  readonly claims: Set<{ readonly log: PartitionLog; readonly node: Node; readonly epoch: number }>
}

export const leadersAreAsCommitted = protocolRule<State>('S6 partition leaders are as committed', {
  statement:
    "A broker leads a partition only in an epoch that the committed metadata gave it. A replica's epoch never falls.",
  source: 'KIP-101; KIP-320; KIP-631',
  initial: () => ({ epochs: new Map(), claims: new Set() }),
  on: {
    ReplicaRoleChanged({ epochs, claims }, { replica: { log, node }, role, leaderEpoch: epoch }) {
      if (log === undefined || role === 'none') return
      const before = epochs.get(`${log.key}/${node.id}`) ?? -1
      epochs.set(`${log.key}/${node.id}`, epoch)
      if (role === 'leader') claims.add({ log, node, epoch })
      return epoch >= before || `${node.name} went back from leader epoch ${before} of ${log.name} to ${epoch}`
    },
    PartitionSettled: ({ claims }, { log, partition }, model) =>
      checkEach(claims, (claim) => {
        const leader = claim.log === log ? partition.leaders.get(claim.epoch) : undefined
        if (leader === undefined) return undefined
        claims.delete(claim)
        if (leader === claim.node.id) return true
        return `${claim.node.name} leads ${log.name} in epoch ${claim.epoch}; the committed leader of that epoch is ${leader < 0 ? 'nobody' : model.node(leader).name}`
      }),
  },
})
