/** Turns findings about the decisions and responses of a controller into listeners, and describes its partitions. */

import { apiByKey } from '../../../protocol/apis.ts'
import type { AlterPartitionRequest } from '../../../protocol/messages/56-alter-partition.ts'
import type { ApiName, AtNode } from '../../facts/facts.ts'
import type { Responded } from '../../model/controller/controllers.ts'
import type { PartitionChange } from '../../model/controller/facts.ts'
import type { Term } from '../../model/controller/term.ts'
import type { FactOf } from '../../model/facts.ts'
import type { CommittedPartition } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { listed, sameMembers, without } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import { type Finding, outcomeOf } from '../findings.ts'
import { checkEach, type Outcome } from '../invariant.ts'

export type Decision = FactOf<'ControllerDecided'>

export type IsrProposal = AlterPartitionRequest['topics'][number]['partitions'][number]

/** Makes a listener from a check of one change, which returns its problem. */
export function eachChange(problemOf: (change: PartitionChange, decision: Decision) => Finding) {
  return (_state: unknown, decision: Decision) =>
    checkEach(decision.changes, (change) => {
      const problem = problemOf(change, decision)
      if (!problem) return true
      const what = `controller ${decision.node} changes ${change.name} from ${describePartition(change.from)} to ${describePartition(change.to)}`
      return { message: `${what}, but ${problem}`, partition: change.name }
    })
}

/** Makes a listener from a check for each API. */
export function ofResponses(checks: { readonly [Name in ApiName]?: (fact: Responded<Name>, model: Model) => Outcome }) {
  return (_state: unknown, fact: FactOf<'ControllerResponded'>, model: Model): Outcome =>
    checks[apiByKey(fact.request.api)?.name as ApiName]?.(fact as never, model)
}

/** `finding` says what the controller does. */
export function byController({ node }: AtNode, finding: Finding): Outcome {
  return outcomeOf(finding, (problem) => `controller ${node} ${problem}`)
}

export function describePartition({ leader, replicas, isr, elr }: CommittedPartition): string {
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

export function proposedIsr({ newIsr, newIsrWithEpochs }: IsrProposal): readonly number[] {
  return [...newIsr, ...newIsrWithEpochs.map(({ brokerId }) => brokerId)]
}

/** Whether a partition has this ISR, less the replicas that a reassignment has removed. */
export function hasIsr({ isr, replicas }: CommittedPartition, proposed: readonly number[]): boolean {
  return sameMembers(isr, without(proposed, without(proposed, replicas)))
}
