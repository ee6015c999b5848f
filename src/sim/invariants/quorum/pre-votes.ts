import { protocolRule } from '../invariant.ts'
import { isMajorityOf } from './metadata-batches.ts'

/** The state holds the voters that have granted a pre-vote, by the candidate and its epoch at that time. */
export const preVotes = protocolRule<Map<string, Set<number>>>('S6 elections need pre-votes', {
  statement: 'A voter starts an election in a new epoch only after a majority has granted it a pre-vote.',
  source: 'KIP-996',
  initial: () => new Map(),
  on: {
    VoteAnswered(granted, { node, candidateId, epoch, isPreVote, isGranted }) {
      const key = `${candidateId}/${epoch}`
      if (isPreVote && isGranted) granted.set(key, (granted.get(key) ?? new Set<number>()).add(node))
    },
    VotePersisted(granted, { node, epoch, votedFor }, model) {
      if (votedFor !== node) return undefined
      const voters = [node, ...(granted.get(`${node}/${epoch - 1}`) ?? [])]
      const few = `only ${voters.length} of ${model.voters.length} voters have granted it a pre-vote`
      return isMajorityOf(model, voters) || `node ${node} starts an election in epoch ${epoch}, but ${few}`
    },
  },
})
