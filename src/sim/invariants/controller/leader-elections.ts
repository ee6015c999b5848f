import type { PartitionChange } from '../../model/controller/facts.ts'
import type { CommittedPartition } from '../../model/metadata/cluster-state.ts'
import { without } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'
import {
  candidatesOf,
  type Decision,
  eachChange,
  isElectionRequested,
  isReady,
  isUnclean,
  PREFERRED,
  requestedMoves,
  UNCLEAN,
} from './partition-changes.ts'

export const leaderElections = protocolRule('S21 leaders are elected by the rules', {
  statement:
    'A leader is replaced only for a reason. Its successor is the first available replica in the ISR, or else in the ELR. Another replica leads only as a last resort.',
  source: 'KIP-631; KIP-966; KIP-460; KIP-704',
  on: {
    ControllerDecided: eachChange((change, decision) => {
      const { from, to } = change
      const epochProblem = leaderEpochProblem(change)
      if (epochProblem !== undefined) return epochProblem
      if (to.leader !== from.leader) {
        const problem = replacementProblem(change, decision)
        if (problem !== undefined) return problem
      }
      if (to.leader < 0) return vacancyProblem(change, decision)
      if (to.leader === from.leader)
        return to.isRecovering && !from.isRecovering ? 'no unclean election took place' : undefined
      if (!decision.after.isAvailable(to, to.leader))
        return `broker ${to.leader} is fenced, shutting down or lacks the log directory`
      return isUnclean(decision, change) ? uncleanProblem(change, decision) : cleanProblem(change, decision)
    }),
  },
})

/** A removed replica must notice that its fetches no longer count. Any other new epoch would interrupt clients needlessly. */
function leaderEpochProblem({ from, to }: PartitionChange): string | undefined {
  const isDue = to.leader !== from.leader || without(from.replicas, to.replicas).length > 0
  if (isDue === to.leaderEpoch > from.leaderEpoch) return undefined
  return isDue ? `keeps the leader epoch ${from.leaderEpoch}` : 'starts a leader epoch without a reason'
}

function replacementProblem({ from, to }: PartitionChange, decision: Decision): string | undefined {
  const { term, before } = decision
  if (!to.replicas.includes(from.leader) || !isReady(term, before, from, from.leader)) return undefined
  const interval = term.node.setting('leader.imbalance.check.interval.seconds') * 1_000_000
  const isAutomatic =
    term.node.isEnabled('auto.leader.rebalance.enable') && term.node.mayHaveWaited(term.startedUs, interval)
  if (to.leader === to.replicas[0] && (isAutomatic || isElectionRequested(decision, from, PREFERRED))) return undefined
  return `broker ${from.leader} can still lead, and no election of the preferred leader is due`
}

function vacancyProblem({ to }: PartitionChange, decision: Decision): string | undefined {
  const { term, after } = decision
  const candidates = candidatesOf(to).length > 0 ? candidatesOf(to) : to.lastKnownElr
  // Reassignments and preferred elections never fall back to an unclean election.
  const isExplicit = requestedMoves(decision, to).length > 0 || isElectionRequested(decision, to, PREFERRED)
  const mayBeUnclean = term.allowsUnclean(after, to.topicId) && !isExplicit
  const ready = to.replicas.find((id) => (mayBeUnclean || candidates.includes(id)) && isReady(term, after, to, id))
  return ready === undefined ? undefined : `broker ${ready} can lead`
}

function cleanProblem({ from, to }: PartitionChange, decision: Decision): string | undefined {
  const isFromElr = from.elr.includes(to.leader) && to.isr.length === 1
  const inSync = from.isr.find((id) => to.replicas.includes(id) && isReady(decision.term, decision.before, from, id))
  if (isFromElr && inSync !== undefined) return `broker ${inSync} is in sync and can lead`
  const mayLackRecords = from.elr.includes(to.leader) && from.isr.length > 0
  if (to.isRecovering && !from.isRecovering && !mayLackRecords) return 'marks a clean election as unclean'
  return to.isRecovering ? undefined : orderProblem(decision, to, isFromElr ? [to.leader, ...to.elr] : to.isr)
}

function uncleanProblem({ from, to }: PartitionChange, decision: Decision): string | undefined {
  const { term, before } = decision
  const complete = [...from.isr, ...from.elr].filter((id) => to.replicas.includes(id))
  const better = candidatesOf(from).find((id) => complete.includes(id) && isReady(term, before, from, id))
  if (better !== undefined) return `broker ${better} has all committed records and can lead`
  if (!to.isRecovering) return `broker ${to.leader} may lack committed records and is not marked as recovering`
  const isLastResort = from.lastKnownElr.includes(to.leader) && complete.every((id) => term.mayRemove(before, id))
  if (isLastResort) return undefined
  if (term.allowsUnclean(before, from.topicId) || isElectionRequested(decision, from, UNCLEAN)) {
    return orderProblem(decision, to, to.replicas)
  }
  return `broker ${to.leader} may lack committed records, and unclean elections are disabled`
}

/** The order of the replicas is the order of preference. */
function orderProblem(
  { term, after }: Decision,
  to: CommittedPartition,
  candidates: readonly number[],
): string | undefined {
  const earlier = to.replicas.slice(0, to.replicas.indexOf(to.leader))
  const preferred = earlier.find((id) => candidates.includes(id) && isReady(term, after, to, id))
  return preferred === undefined ? undefined : `broker ${preferred} is preferred and can lead`
}
