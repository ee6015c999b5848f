/** A batch that another node made might never conflict with the leader's at the same offset, so comparing logs would not find it. */

import { protocolRule } from '../invariant.ts'
import { atOffset, placeOf } from './metadata-batches.ts'

/** The state holds the place of every batch that any log ever had. */
export const onlyTheLeaderAppends = protocolRule<Set<string>>('S2 only the leader appends', {
  statement: "Each batch of the metadata log first appears at its epoch's leader, while that node leads.",
  source: 'Raft §5.3; KIP-595; analogous to KAFKA-6082',
  initial: () => new Set(),
  on: {
    BatchAppended: (known, { node, replica, batch }, { quorum }) => {
      if (!replica.isMetadata || known.has(placeOf(batch))) return undefined
      known.add(placeOf(batch))
      const { leaderEpoch, baseOffset } = batch.header
      if (quorum.leads(node, leaderEpoch)) return true
      const part = quorum.partOf(node)
      const role = part === undefined ? 'has no quorum role yet' : `is ${part.role} in epoch ${part.epoch}`
      const what = `appends offset ${baseOffset} of epoch ${leaderEpoch} to the metadata log`
      return atOffset(baseOffset, `node ${node}, which ${role}, ${what}, but no leader sent it`)
    },
    BatchRecovered: (known, { node, replica, batch }, { quorum }) => {
      if (!replica.isMetadata || known.has(placeOf(batch))) return undefined
      known.add(placeOf(batch))
      const { leaderEpoch, baseOffset } = batch.header
      if (quorum.leaderOf(leaderEpoch) === node) return true
      const what = `starts with offset ${baseOffset} of that epoch in its metadata log`
      return atOffset(baseOffset, `node ${node}, which never led epoch ${leaderEpoch}, ${what}, but no leader sent it`)
    },
  },
})
