import type { Node } from '../../model/nodes/node.ts'
import { protocolRule } from '../invariant.ts'

/** What nodes have claimed about each epoch. */
interface Claims {
  /** The process that led, and the one that was the active controller, by role and epoch. */
  readonly holders: Map<string, { readonly node: number; readonly incarnation: number }>
  /** The first leader that any node named, by epoch. */
  readonly named: Map<number, { readonly leader: number; readonly by: number }>
  /** The candidate, by voter and epoch. */
  readonly votes: Map<string, number>
}

export const electionSafety = protocolRule<Claims>('S6 election safety', {
  statement: 'Each epoch has at most one leader process, and each voter has one vote in it, which it persists first.',
  source: 'Raft §5.2; KIP-595; KAFKA-10527',
  initial: () => ({ holders: new Map(), named: new Map(), votes: new Map() }),
  on: {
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
      return (
        first.leader === leader || `node ${node} treats node ${leader} as the leader of epoch ${epoch}, but ${other}`
      )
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
  },
})

function claim({ holders }: Claims, role: string, { id, incarnation }: Node, epoch: number): true | string {
  const first = holders.get(`${role}/${epoch}`) ?? { node: id, incarnation }
  holders.set(`${role}/${epoch}`, first)
  if (first.node !== id) return `nodes ${first.node} and ${id} are both ${role} of epoch ${epoch}`
  return first.incarnation === incarnation || `node ${id} is ${role} of epoch ${epoch} again after a restart`
}
