import { DefaultMap } from '../../model/default-map.ts'
import type { Node } from '../../model/nodes/node.ts'
import { protocolRule } from '../invariant.ts'
import { isAsRecent, isMajorityOf, type LogEnd, logEndOf } from './metadata-batches.ts'

/** What nodes have claimed about each epoch. */
class Claims {
  /** The process that led, and the one that was the active controller, by role and epoch. */
  readonly holders = new Map<string, { readonly node: number; readonly incarnation: number }>()
  /** The first leader that any node named, by epoch. */
  readonly named = new Map<number, { readonly leader: number; readonly by: number }>()
  /** The candidate, by voter and epoch. */
  readonly votes = new Map<string, number>()
}

export const electionSafety = protocolRule('S6 election safety', {
  statement: 'Each epoch has at most one leader process, and each voter has one vote in it, which it persists first.',
  source: 'Raft §5.2; KIP-595; KAFKA-10527',
  initial: () => new Claims(),
  ControllerElected: (claims, { node, epoch }, model) =>
    claim(claims, 'the active controller', model.node(node), epoch),
  QuorumRoleChanged: (claims, { node, role, epoch, leaderId }, model) => {
    const claimed = role === 'leader' ? claim(claims, 'the leader', model.node(node), epoch) : true
    if (claimed !== true) return claimed
    const leader = role === 'leader' ? node : leaderId
    if (leader < 0) return undefined
    const first = claims.named.get(epoch) ?? { leader, by: node }
    claims.named.set(epoch, first)
    const other = `for node ${first.by} it was node ${first.leader}`
    if (first.leader === leader) return true
    return `node ${node} treats node ${leader} as the leader of epoch ${epoch}, but ${other}`
  },
  VoteAnswered: ({ votes }, { node, epoch, candidateId, isPreVote, isGranted }, { quorum }) => {
    if (isPreVote || !isGranted) return undefined
    const first = votes.get(`${node}/${epoch}`) ?? candidateId
    votes.set(`${node}/${epoch}`, first)
    const vote = `for node ${candidateId} in epoch ${epoch}`
    if (first !== candidateId) return `node ${node} voted for node ${first} and ${vote}`
    const persisted = quorum.voteOf(node)
    const isPersisted = persisted?.epoch === epoch && persisted.votedFor === candidateId
    return isPersisted || `node ${node} voted ${vote} without persisting the vote`
  },
})

function claim({ holders }: Claims, role: string, { id, incarnation }: Node, epoch: number): true | string {
  const first = holders.get(`${role}/${epoch}`) ?? { node: id, incarnation }
  holders.set(`${role}/${epoch}`, first)
  if (first.node !== id) return `nodes ${first.node} and ${id} are both ${role} of epoch ${epoch}`
  return first.incarnation === incarnation || `node ${id} is ${role} of epoch ${epoch} again after a restart`
}

export const monotoneQuorumEpochs = protocolRule('S8 monotone epochs of the quorum', {
  statement:
    "A node's quorum epoch never decreases, even across restarts, and its persisted vote in an epoch never changes.",
  source: 'Raft §5.1; KIP-595',
  QuorumRoleChanged: (_, { node, epoch }, { quorum }) => {
    const current = quorum.partOf(node)?.epoch ?? 0
    const persisted = quorum.voteOf(node)?.epoch ?? 0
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
})

/** The state holds the voters that have granted a pre-vote, by the candidate and its epoch at that time. */
export const votes = protocolRule('S6 votes follow the rules', {
  statement:
    "A voter grants its vote exactly if it is still free in that epoch and the candidate's log is at least as recent as its own. After losing its disk, it first catches up. An election starts only with the pre-votes of a majority.",
  source: 'Raft §5.2, §5.4.1; KIP-996',
  initial: () => new DefaultMap<string, Set<number>>(() => new Set()),
  VoteAnswered(preVotes, { node, epoch, candidateId, candidateLog, isPreVote, isGranted }, model) {
    if (isPreVote && isGranted) preVotes.of(`${candidateId}/${epoch}`).add(node)
    const part = model.quorum.partOf(node)
    const own = logEndOf(model, node)
    const lostEnd = model.quorum.wipedVoters.get(node)
    const vote = `node ${candidateId} its ${isPreVote ? 'pre-vote' : 'vote'}`
    if (isGranted && own.endOffset < (lostEnd ?? 0))
      return `node ${node} gives ${vote}, although its log ends at ${own.endOffset}, and ${lostEnd} records were committed before it lost its disk`
    if (candidateLog === undefined || part === undefined) return undefined
    const logs = `the candidate's log ends at ${describeLogEnd(candidateLog)} and its own at ${describeLogEnd(own)}`
    const isFit = isAsRecent(candidateLog, own) && epoch >= part.epoch
    if (isGranted)
      return isFit || `node ${node}, in epoch ${part.epoch}, grants ${vote} in epoch ${epoch}, although ${logs}`
    const votedFor = model.quorum.voteOf(node)?.votedFor ?? -1
    const isBound = isPreVote
      ? part.role === 'leader' || part.role === 'resigned' || part.role === 'follower'
      : part.leaderId >= 0 || (votedFor >= 0 && votedFor !== candidateId)
    if (!model.voters.includes(candidateId) || lostEnd !== undefined || model.quorum.lostBy(node)) return true
    if (!isFit || (isBound && epoch === part.epoch)) return true
    return `node ${node}, which is ${part.role} in epoch ${part.epoch}, denies ${vote} in epoch ${epoch} without a reason: ${logs}`
  },
  VotePersisted(preVotes, { node, epoch, votedFor }, model) {
    // A restart reports the vote again, and the voters may have changed since.
    if (votedFor !== node || model.quorum.voteOf(node)?.epoch === epoch) return undefined
    const set = model.voterSets.at(node)
    const voters = [node, ...preVotes.of(`${node}/${epoch - 1}`)].filter((id) => set.ids.includes(id))
    const few = `only ${voters.length} of ${set.ids.length} voters have granted it a pre-vote`
    return isMajorityOf(set, voters) || `node ${node} starts an election in epoch ${epoch}, but ${few}`
  },
})

function describeLogEnd({ epoch, endOffset }: LogEnd): string {
  return `offset ${endOffset} of epoch ${epoch}`
}
