/** What leaders load from the share coordinators, what they write to them, and when they may drop a state. */

import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { changeName, progressName } from '../../model/queues/loaded-queue.ts'
import type { Answer, Queue } from '../../model/queues/queue.ts'
import { queueSettingsAt } from '../../model/queues/queue-settings.ts'
import {
  deliveryStates,
  describeBatches,
  describeRanges,
  offsetsIn,
  type StateBatch,
} from '../../model/queues/share-state.ts'
import type { StateCall } from '../../model/queues/state-term.ts'
import type { Finding } from '../findings.ts'
import { guarantee } from '../invariant.ts'
import { inQueue, ofLoaded } from './listeners.ts'

export const leadersKeepTheStoredState = guarantee('S67 leaders keep the stored share state', {
  statement:
    'A leader loads the state that its share coordinator has returned, and writes only changes that it has made. It stores the first ' +
    'start offset that share.auto.offset.reset gives.',
  source: 'KIP-932; KIP-1226',
  SharePartitionLoaded(_, fact, model) {
    const queue = model.queues.queueIn(fact)
    const reads = queue
      .successesSince(queue.loadings.of(fact.node).unloadedUs, 'read')
      .filter(({ call }) => call.asked.leaderEpoch === fact.leaderEpoch)
    const problems = reads.map((read) => problemOfLoad(fact, read, model))
    const problem = !problems.includes(false) && (problems.at(-1) ?? 'a state that no share coordinator has returned')
    return inQueue(queue, problem && `${model.node(fact.node).name} has loaded ${problem}`)
  },
  ShareStateCallStarted: (_, { call }) =>
    call.isFromBroker && call.operation === 'write' ? inQueue(call.queue, problemOfWrite(call)) : undefined,
})

export const leadersGiveUpForACause = guarantee('S68 share leaders give up for a cause', {
  statement: 'A leader drops the state of a share partition, or gives up a write of it, only for a cause.',
  source: 'KIP-932',
  SharePartitionUnloaded: ofLoaded(
    ({ queue, node, replica, mayBeFenced, acknowledgements, unstored, loadedUs }, _, model) => {
      const isDeposed = replica.role !== 'leader' || queue.loadings.of(node.id).roleChangedUs === model.nowUs
      if (isDeposed || !node.isServing || mayBeFenced) return true
      if (model.queues.leaderAt(node.id).hasSessionOf(queue.group))
        return inQueue(queue, `${node.name} has dropped a state that is in use`)
      const reachableUs = model.queues.coordinators.reachableSinceUs(node.id, queue, loadedUs)
      const isEarly = acknowledgements.length > 0 || unstored.some(({ sinceUs }) => sinceUs >= reachableUs)
      return inQueue(queue, isEarly && `${node.name} has dropped the state before its changes were stored`)
    },
  ),
  ShareAcknowledgementEnded: ofLoaded(({ queue, node, acknowledgements: [oldest] }, { member, error }, { queues }) => {
    if (oldest === undefined) return undefined
    if (error === errorCode.NONE) return true
    const hasCause =
      error === errorCode.COORDINATOR_NOT_AVAILABLE &&
      queues.coordinators.reachableSinceUs(node.id, queue) > oldest.startedUs
    return inQueue(
      queue,
      !hasCause && `an acknowledgement of ${member} has failed with ${errorName(error)} without a cause`,
    )
  }),
})

function problemOfLoad(fact: FactOf<'SharePartitionLoaded'>, read: Answer, model: Model): Finding {
  const { stateEpoch, startOffset, stateBatches } = read.result
  // No lock survives, and state 3 is a record on its way to Kafka's dead-letter queue.
  const loadedAs = (id: number) => ({ 2: id, 3: deliveryStates.archived, 4: id })[id] ?? deliveryStates.available
  const stored = describeBatches(
    stateBatches.map((batch) => ({ ...batch, deliveryState: loadedAs(batch.deliveryState) })),
  )
  const loaded = describeRanges(fact.ranges)
  if (fact.stateEpoch !== stateEpoch || loaded !== stored || (startOffset >= 0 && fact.startOffset !== startOffset)) {
    const was = `epoch ${stateEpoch} with start offset ${startOffset} and ${stored}`
    return `epoch ${fact.stateEpoch} with start offset ${fact.startOffset} and ${loaded}, but ${was} is stored`
  }
  return startOffset < 0 && problemOfFirstStart(fact, read, model)
}

/** The leader has chosen the offset between the read and now. */
function problemOfFirstStart(fact: FactOf<'SharePartitionLoaded'>, { atUs, bounds }: Answer, model: Model): Finding {
  const { node, startOffset } = fact
  const queue = model.queues.queueIn(fact)
  const isStored = queue.successesSince(atUs, 'write').some(({ call: { asked } }) => asked.startOffset === startOffset)
  if (!isStored) return `the first start offset ${startOffset} without storing it`
  const then = bounds.get(node)
  const now = queue.log?.replicaAt(node)
  if (then === undefined || now === undefined) return false
  const { recentImageEnd, imageEnd } = model.node(node)
  const { reset } = queueSettingsAt(model, model.node(node), queue.group)
  const mayHaveChanged =
    recentImageEnd < imageEnd && queueSettingsAt(model, model.node(node), queue.group, recentImageEnd).reset !== reset
  const least =
    reset === 'latest' && !mayHaveChanged ? then.highWatermark : Math.min(then.startOffset, then.highWatermark)
  const most = reset === 'earliest' && !mayHaveChanged ? now.startOffset : now.highWatermark
  return (
    (startOffset < least || startOffset > most) &&
    `the first start offset ${startOffset}, although ${reset} gives ${least === most ? least : `${least} to ${most}`}`
  )
}

function problemOfWrite(call: StateCall): Finding {
  const { queue, asked } = call
  const { startOffset, deliveryCompleteCount } = asked
  if (!queue.changes.has(progressName(asked)) && !isFirstStart(queue, asked))
    return `a leader writes the start offset ${startOffset} with ${deliveryCompleteCount} finished records above it, which it has never had`
  const unknown = unknownChangesIn(call).slice(0, 1)
  return unknown.length > 0 && `a leader writes offset ${describeBatches(unknown)}, but has made no such change`
}

/** The states of single records that a broker writes, although no leader was to give them these states. */
export function unknownChangesIn({ operation, isFromBroker, queue, asked }: StateCall): readonly StateBatch[] {
  if (operation !== 'write' || !isFromBroker) return []
  return [...offsetsIn(asked.stateBatches)]
    .filter(([offset, batch]) => !queue.changes.has(changeName(asked, offset, batch)))
    .map(([offset, batch]) => ({ ...batch, firstOffset: offset, lastOffset: offset }))
}

function isFirstStart(queue: Queue, { stateEpoch, deliveryCompleteCount, stateBatches }: StateCall['asked']): boolean {
  const wasUnset = queue
    .successesSince(0, 'read')
    .some(({ result }) => result.stateEpoch === stateEpoch && result.startOffset < 0)
  return wasUnset && deliveryCompleteCount === 0 && stateBatches.length === 0
}
