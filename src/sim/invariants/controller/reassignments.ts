import { apis } from '../../../protocol/apis.ts'
import type { PartitionChange } from '../../model/controller/facts.ts'
import type { CommittedPartition } from '../../model/metadata/cluster-state.ts'
import { listed, sameMembers, sameOrder, without } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'
import { type Decision, described, eachChange, requestedMoves } from './partition-changes.ts'

type Assignment = Pick<CommittedPartition, 'replicas' | 'adding' | 'removing'>

export const reassignments = protocolRule('S21 reassignments follow their requests', {
  statement:
    'Replicas change only as requested. The old ones are removed as soon as all new ones are in sync, and a cancellation restores them.',
  source: 'KIP-455; KIP-858',
  on: {
    ControllerDecided: eachChange(
      (change, decision) => assignmentProblem(change, decision) ?? directoryProblem(change, decision),
    ),
  },
})

function assignmentProblem({ from, to }: PartitionChange, decision: Decision): string | undefined {
  const goals = [from, ...requestedMoves(decision, from).map((target) => requested(from, target))]
  const isInSync = (goal: Assignment): boolean => without(targetOf(goal), to.isr).length === 0
  // A replica that was elected into the ISR completes the reassignment only with the next change.
  const isElected = to.isr.length === 1 && to.leader !== from.leader && !from.isr.includes(to.leader)
  if (goals.some((goal) => isSame(goal, to))) {
    const isOverdue =
      to.adding.length + to.removing.length > 0 && isInSync(to) && !isElected && described(from) !== described(to)
    return isOverdue ? 'does not complete its reassignment, although all target replicas are in sync' : undefined
  }
  const completed = goals.find((goal) => isSame({ replicas: targetOf(goal), adding: [], removing: [] }, to))
  if (completed === undefined)
    return `no request asks for these replicas, with ${listed(to.adding)} added and ${listed(to.removing)} removed`
  return isInSync(completed) ? undefined : 'completes its reassignment before all target replicas are in sync'
}

/** The assignment right after a request. `adding` always refers to the replicas before the first request. */
function requested({ replicas, adding }: Assignment, target: readonly number[] | null): Assignment {
  const original = without(replicas, adding)
  if (target === null) return { replicas: original, adding: [], removing: [] }
  const removing = without(replicas, target)
  return { replicas: [...target, ...removing], adding: without([...target, ...removing], original), removing }
}

function targetOf({ replicas, removing }: Assignment): readonly number[] {
  return without(replicas, removing)
}

function isSame(one: Assignment, other: Assignment): boolean {
  return (
    sameOrder(one.replicas, other.replicas) &&
    sameMembers(one.adding, other.adding) &&
    sameMembers(one.removing, other.removing)
  )
}

function directoryProblem({ from, to }: PartitionChange, { term, before }: Decision): string | undefined {
  const reporting = term.pending(apis.assignReplicasToDirs).map(({ body }) => body.brokerId)
  const moved = to.replicas.find((id, at) => {
    const [known, registered] = [from.directories[from.replicas.indexOf(id)], before.brokers.get(id)?.directories[0]]
    return to.directories[at] !== (known ?? registered) && !reporting.includes(id)
  })
  return moved === undefined
    ? undefined
    : `puts the replica of broker ${moved} into a directory that the broker has not named`
}
