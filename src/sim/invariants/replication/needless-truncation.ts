import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { protocolRule } from '../invariant.ts'
import { byReplica, leaderOfEpoch } from './followers.ts'

export const noNeedlessTruncation = protocolRule('S2 followers truncate only what diverges', {
  statement: 'A follower never removes a batch that the leader of its epoch has, whether or not it is committed.',
  source: 'KIP-101; KIP-279; KIP-595',
  on: {
    LogTruncated: (_, { replica, endOffset }, model) =>
      checkRemoval(model, replica, endOffset, `truncates ${replica.name} to ${endOffset}`),
    LogBegunAnew: (_, { replica, offset }, model) => {
      const leader = leaderOf(model, replica)
      const what = `restarts ${replica.name} at ${offset}`
      // The log of the quorum restarts at the end of a snapshot, which is above the leader's log start.
      if (replica.isMetadata || leader === undefined) return undefined
      // A leader's start offset can move back in a crash. An empty follower then restarts at the batch that holds its own.
      if (offset > Math.max(leader.startOffset, replica.startOffset))
        return byReplica(replica, `${what}, but its leader's log starts at ${leader.startOffset}`, offset)
      return checkRemoval(model, replica, 0, what)
    },
  },
})

function checkRemoval(model: Model, replica: Replica, fromOffset: number, what: string) {
  const leader = leaderOf(model, replica)
  if (leader === undefined) return undefined
  const shared = replica
    .batchesFrom(Math.max(fromOffset, replica.startOffset, leader.startOffset))
    .find(({ header }) => {
      const theirs = leader.batchAt(header.baseOffset)?.header
      return (
        theirs?.baseOffset === header.baseOffset &&
        theirs.leaderEpoch === header.leaderEpoch &&
        header.baseOffset >= leader.startOffset
      )
    })
  if (shared === undefined) return true
  const { baseOffset, leaderEpoch } = shared.header
  return byReplica(
    replica,
    `${what}, although its leader, node ${leader.node.id}, has the same batch of epoch ${leaderEpoch} at ${baseOffset}`,
    baseOffset,
  )
}

/** The copy of the leader that the replica follows, if that still leads in the same epoch. */
function leaderOf(model: Model, replica: Replica): Replica | undefined {
  if (!replica.isMetadata) return leaderOfEpoch(replica)
  const part = model.quorum.partOf(replica.node.id)
  return part?.role === 'follower' && model.quorum.leads(part.leaderId, part.epoch)
    ? model.node(part.leaderId).metadataLog
    : undefined
}
