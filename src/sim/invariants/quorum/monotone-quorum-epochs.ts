import { protocolRule } from '../invariant.ts'

export const monotoneQuorumEpochs = protocolRule('S8 monotone epochs of the quorum', {
  statement:
    "A node's quorum epoch never decreases, even across restarts, and its persisted vote in an epoch never changes.",
  source: 'Raft §5.1; KIP-595',
  on: {
    QuorumRoleChanged: (_, { node, epoch }, { quorum }) => {
      const [current = 0, persisted = 0] = [quorum.partOf(node)?.epoch, quorum.voteOf(node)?.epoch]
      if (epoch < current) return `node ${node} went back from epoch ${current} to ${epoch}`
      return epoch >= persisted || `node ${node} is in epoch ${epoch}, but has persisted epoch ${persisted}`
    },
    VotePersisted: (_, { node, epoch, votedFor }, { quorum }) => {
      const before = quorum.voteOf(node)
      if (before === undefined) return undefined
      if (epoch < before.epoch) return `node ${node} persisted epoch ${epoch} after ${before.epoch}`
      if (epoch > before.epoch || before.votedFor < 0 || votedFor === before.votedFor) return true
      const vote = votedFor < 0 ? 'no vote' : `a vote for node ${votedFor}`
      return `node ${node} persisted ${vote} in epoch ${epoch} after one for node ${before.votedFor}`
    },
  },
})
