/** What share coordinators store and answer. */

import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { FactOf } from '../../model/facts.ts'
import type { StateResult } from '../../model/queues/queue.ts'
import { batchesOf, describeBatches, describeState, isLive } from '../../model/queues/share-state.ts'
import { isShareStatePartition, statesIn } from '../../model/queues/state-log.ts'
import { acceptableStateErrors, type StateCall } from '../../model/queues/state-term.ts'
import { differenceOf, type Finding } from '../findings.ts'
import { checkEach, guarantee, type Outcome, protocolRule } from '../invariant.ts'
import { errorNames, inQueue } from './listeners.ts'

export const statesOnlyAdvance = protocolRule('S64 only a newer share state replaces one', {
  statement:
    'The state of a share partition is reset or deleted only in a later state epoch, even if the group was deleted in between. A late request never erases what a group has done since.',
  source: 'KIP-932',
  ShareStateWritten: (_, fact) => (replacesState(fact.call) ? outcomeOfWrite(fact) : undefined),
})

export const statesAreStoredAsRequested = guarantee('S67 share states are stored as requested', {
  statement:
    'A share coordinator refuses a request if and only if an error applies to it. It stores exactly what the other requests change, ' +
    'and responds with that state once it is committed. Snapshots and pruning lose nothing.',
  source: 'KIP-932; KIP-1226',
  ShareStateWritten: (_, fact) => (replacesState(fact.call) ? undefined : outcomeOfWrite(fact)),
  ShareStateCallAnswered(_, { call, result }) {
    if (!call.isKnown) return undefined
    const problem = result === undefined ? 'lacks the partition' : problemOfResult(call, result)
    const finding = problem && `the response to a request to ${call.operation} the state ${problem}`
    return inQueue(call.queue, finding, call.term?.replica.name)
  },
  ShareStateRewritten(_, { term, queue, before, after }) {
    const isWrong = describeState(before) !== describeState(after) && (queue.exists || after !== undefined)
    const finding = isWrong && `${describeState(before)} has become ${describeState(after)} without a request`
    return inQueue(queue, finding, term.replica.name)
  },
  ShareStatePruned(_, { node, partition, offset }, { queues }) {
    const term = queues.coordinators.termsAt(node).get(partition)
    if (term?.state !== 'serving') return undefined
    const committed = term.records.filter((one) => term.isCommitted(one.offset + 1))
    const kept = statesIn(committed, offset)
    const all = statesIn(committed)
    return checkEach(queues.all, (queue) => {
      const state = all.get(queue.id)
      const isNeeded = queue.exists && !queues.coordinators.mayBeForgotten(state)
      const left = describeState(kept.get(queue.id))
      const problem = `pruning ${partition} below ${offset} leaves ${left} of ${describeState(state)}`
      return inQueue(queue, isNeeded && left !== describeState(state) && problem, partition)
    })
  },
})

export function replacesState({ operation }: Pick<StateCall, 'operation'>): boolean {
  return operation === 'initialize' || operation === 'delete'
}

export function outcomeOfWrite({ term, call, stored }: FactOf<'ShareStateWritten'>): Outcome {
  const { queue, operation, asked, before, after, errors } = call
  if (stored === after || describeState(stored) === describeState(after)) return true
  const what = operation === 'initialize' && !isLive(asked) ? 'delete' : operation
  const request = `a request to ${what} the state${asked.stateEpoch === undefined ? '' : ` in epoch ${asked.stateEpoch}`}`
  const due = errors.length > 0 ? `but it must fail with ${errorNames(errors)}` : `instead of ${describeState(after)}`
  return inQueue(
    queue,
    `${request} has turned ${describeState(before)} into ${describeState(stored)}, ${due}`,
    term.replica.name,
  )
}

function problemOfResult(call: StateCall, result: StateResult): Finding {
  const { operation, after } = call
  const acceptable = acceptableStateErrors(call)
  if (!acceptable.includes(result.errorCode))
    return `has ${errorName(result.errorCode)}, but it must ${acceptable.length === 0 ? 'wait for its commit' : `have ${errorNames(acceptable)}`}`
  if (result.errorCode !== errorCode.NONE || (operation !== 'read' && operation !== 'summarize')) return false
  const { stateEpoch = 0, leaderEpoch = 0, startOffset = -1, deliveryCompleteCount = -1 } = after ?? {}
  const problem =
    operation === 'summarize'
      ? differenceOf({ stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount }, result)
      : differenceOf(
          { stateEpoch, startOffset, stateBatches: describeBatches(batchesOf(after!)) },
          { ...result, stateBatches: describeBatches(result.stateBatches) },
        )
  return problem && `is wrong: ${problem}`
}

export const statesFit = guarantee('S66 share states of any size are stored', {
  statement:
    'A share coordinator refuses no write for its size. The acknowledgement would fail each time, and its records would be delivered without end.',
  source: 'KIP-932',
  CoordinatorWrote(_, { partition, error }) {
    if (!isShareStatePartition(partition)) return undefined
    return (
      error !== errorCode.UNKNOWN_SERVER_ERROR || {
        message: `a share state does not fit in a batch of ${partition}`,
        partition,
      }
    )
  },
})
