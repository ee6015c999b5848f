/** What the invariants of the controller share about the change of a partition. */

import { apis } from '../../../protocol/apis.ts'
import type { AlterPartitionRequest } from '../../../protocol/messages/56-alter-partition.ts'
import type { PartitionChange } from '../../model/controller/facts.ts'
import type { Term } from '../../model/controller/term.ts'
import type { FactOf } from '../../model/facts.ts'
import type { CommittedPartition } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { listed, sameMembers, without } from '../../model/metadata/node-lists.ts'

export type Decision = FactOf<'ControllerDecided'>

type IsrProposal = AlterPartitionRequest['topics'][number]['partitions'][number]

/** Kafka's `ElectionType`. */
export const PREFERRED = 0
export const UNCLEAN = 1

/** Makes a listener from a check of one change, which returns its problem. */
export function eachChange(problemOf: (change: PartitionChange, decision: Decision) => string | undefined) {
  return (_state: unknown, decision: Decision) => {
    for (const change of decision.changes) {
      const problem = problemOf(change, decision)
      if (problem === undefined) continue
      const what = `controller ${decision.node} changes ${change.name} from ${described(change.from)} to ${described(change.to)}`
      return { message: `${what}, but ${problem}`, partition: change.name }
    }
    return decision.changes.length > 0 || undefined
  }
}

export function described({ leader, replicas, isr, elr }: CommittedPartition): string {
  const eligible = elr.length === 0 ? '' : `; ELR ${listed(elr)}`
  return `(leader ${leader < 0 ? 'none' : leader}; replicas ${listed(replicas)}; ISR ${listed(isr)}${eligible})`
}

/** The replicas that have all committed records: the ISR, or the ELR if the ISR is empty. */
export function candidatesOf({ isr, elr }: CommittedPartition): readonly number[] {
  return isr.length > 0 ? isr : elr
}

/** Whether the replica can lead, and the controller has no reason to remove its broker. */
export function isReady(term: Term, state: PastState, partition: CommittedPartition, id: number): boolean {
  return state.isAvailable(partition, id) && !term.mayRemove(state, id)
}

/** The ISRs that the partition's leader proposes for its current state in pending requests. */
function proposalsFor({ term }: Decision, partition: CommittedPartition) {
  return term.pending(apis.alterPartition).flatMap((request) => {
    const entries = request.body.topics.flatMap(({ topicId, partitions }) =>
      topicId === partition.topicId ? partitions : [],
    )
    const entry = entries.find(({ partitionIndex }) => partitionIndex === partition.index)
    const isCurrent = request.body.brokerId === partition.leader && entry?.partitionEpoch === partition.partitionEpoch
    return isCurrent ? [proposedIsr(entry)] : []
  })
}

export function proposedIsr({ newIsr, newIsrWithEpochs }: IsrProposal): readonly number[] {
  return [...newIsr, ...newIsrWithEpochs.map(({ brokerId }) => brokerId)]
}

/** Whether a pending ElectLeaders request asks for this kind of election in the partition. */
export function isElectionRequested(
  { term, before }: Decision,
  { topicId, index }: CommittedPartition,
  type: number,
): boolean {
  return term.pending(apis.electLeaders).some(({ body: { electionType, topicPartitions } }) => {
    const isNamed = topicPartitions?.some(
      ({ topic, partitions }) => topic === before.topics.get(topicId) && partitions.includes(index),
    )
    return electionType === type && (isNamed ?? true)
  })
}

/** The targets of the pending reassignment requests for the partition. Null cancels. */
export function requestedMoves(
  { term, before }: Decision,
  { topicId, index }: CommittedPartition,
): readonly (readonly number[] | null)[] {
  const topics = term.pending(apis.alterPartitionReassignments).flatMap(({ body }) => body.topics)
  const entries = topics.flatMap(({ name, partitions }) => (name === before.topics.get(topicId) ? partitions : []))
  return entries.filter(({ partitionIndex }) => partitionIndex === index).map(({ replicas }) => replicas)
}

/** Whether the new ISR is one that the leader has proposed, less the replicas that a reassignment removes. */
export function isProposed(decision: Decision, { from, to }: Pick<PartitionChange, 'from' | 'to'>): boolean {
  return proposalsFor(decision, from).some((isr) => sameMembers(to.isr, without(isr, without(isr, to.replicas))))
}

/** Whether the change starts from a replica that may lack committed records. */
export function isUnclean(decision: Decision, { from, to }: PartitionChange): boolean {
  const complete = [...from.isr, ...from.elr, ...(isProposed(decision, { from, to }) ? to.isr : [])]
  return to.isr.length === 1 && !complete.includes(to.isr[0]!)
}
