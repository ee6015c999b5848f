import { protocolRule } from '../invariant.ts'
import { isAsRecent, type LogEnd, logEndOf } from './metadata-batches.ts'

export const votes = protocolRule('S6 votes follow the rules', {
  statement:
    "A voter grants its vote exactly if it is still free in that epoch and the candidate's log is at least as recent as its own.",
  source: 'Raft §5.2, §5.4.1; KIP-996',
  on: {
    VoteAnswered: (_, { node, epoch, candidateId, candidateLog, isPreVote, isGranted }, model) => {
      const [part, own] = [model.quorum.partOf(node), logEndOf(model, node)]
      if (candidateLog === undefined || part === undefined) return undefined
      const logs = `the candidate's log ends at ${described(candidateLog)} and its own at ${described(own)}`
      const vote = `node ${candidateId} its ${isPreVote ? 'pre-vote' : 'vote'} in epoch ${epoch}`
      const isRecent = isAsRecent(candidateLog, own)
      if (isGranted)
        return (
          (isRecent && epoch >= part.epoch) || `node ${node}, in epoch ${part.epoch}, grants ${vote}, although ${logs}`
        )
      const votedFor = model.quorum.voteOf(node)?.votedFor ?? -1
      const isBound = isPreVote
        ? part.role === 'leader' || part.role === 'resigned' || part.role === 'follower'
        : part.leaderId >= 0 || (votedFor >= 0 && votedFor !== candidateId)
      if (!model.voters.includes(candidateId) || model.quorum.wipedVoters.has(node)) return true
      if (!isRecent || epoch < part.epoch || (isBound && epoch === part.epoch)) return true
      return `node ${node}, which is ${part.role} in epoch ${part.epoch}, denies ${vote} without a reason: ${logs}`
    },
  },
})

export const wipedVotersAbstain = protocolRule('S6 a wiped voter catches up before it votes', {
  statement:
    'A voter that has lost its disk votes for nobody, not even itself, until it has what was committed before the loss.',
  source: 'Raft §5.4.1',
  on: {
    VoteAnswered: (_, { node, candidateId, isPreVote, isGranted }, model) => {
      const committedEnd = model.quorum.wipedVoters.get(node)
      if (committedEnd === undefined) return undefined
      const { endOffset } = logEndOf(model, node)
      const lack = `its log ends at ${endOffset}, and ${committedEnd} records were committed before it lost its disk`
      return (
        !isGranted ||
        endOffset >= committedEnd ||
        `node ${node} gives node ${candidateId} its ${isPreVote ? 'pre-vote' : 'vote'}, although ${lack}`
      )
    },
  },
})

function described({ epoch, endOffset }: LogEnd): string {
  return `offset ${endOffset} of epoch ${epoch}`
}
