/** How long the leaders of share partitions may take. Only undisturbed time counts. */

import { errorCode } from '../../../protocol/errors.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import type { LoadedQueue, QueuedRecord } from '../../model/queues/loaded-queue.ts'
import type { Queue } from '../../model/queues/queue.ts'
import { acknowledgedUs, acquiredBy, type ShareCall } from '../../model/queues/share-call.ts'
import { MOMENTS } from '../../model/queues/state-coordinators.ts'
import { type Finding, findProblem } from '../findings.ts'
import { checkEach, guarantee, type Outcome, protocolRule } from '../invariant.ts'
import { eachLoaded, eachOffset, inQueue, nameOf, ofLoaded } from './listeners.ts'

/** A fetch waits this long for the confirmation of a state, even if its own time is up. */
const CONFIRMATION_WAIT_MS = 500

export const locksEnd = guarantee('L6 locks end', {
  statement:
    'A lock ends as soon as its time is up or its session ends. The start offset passes finished records at once, and each change is ' +
    'stored promptly.',
  source: 'KIP-932',
  NodeTick: eachLoaded((loaded, model) => {
    const { node, queue, records, startOffset, unstored, acknowledgements } = loaded
    const { coordinators } = model.queues
    const reachableUs = coordinators.reachableSinceUs(node.id, queue, loaded.loadedUs)
    const isLate = (sinceUs: number) => coordinators.isLeaderLate(node, queue, Math.max(sinceUs, reachableUs))
    // A change that is not an acknowledgement is given up if its write fails.
    const change = unstored.find(({ sinceUs }) => sinceUs >= reachableUs)
    if (change !== undefined && isLate(change.sinceUs))
      return `the state of offset ${change.offset} has not been stored`
    if (acknowledgements[0] && isLate(acknowledgements[0].startedUs))
      return `an acknowledgement of ${acknowledgements[0].member} has not ended`
    if (loaded.dueStart > startOffset && startOffset >= loaded.replica.startOffset)
      return `the start offset stays at the finished offset ${startOffset}`
    return findProblem(records, ([offset, record]) => {
      const problem =
        record.lock?.isOrphaned && record.next === undefined
          ? 'is still locked, although its session has ended'
          : problemOfExpiry(node, record)
      return problem && `offset ${offset} ${problem}`
    })
  }),
  // A late expiry may happen between two ticks.
  ShareRecordsSettled: ofLoaded(({ queue, node, records }, { cause, ranges }) =>
    cause === 'lock-expired'
      ? eachOffset(queue, ranges, (offset) => problemOfExpiry(node, records.get(offset)))
      : undefined,
  ),
})

function problemOfExpiry(node: Node, record: QueuedRecord | undefined): Finding {
  if (record?.lock === undefined || record.next !== undefined) return undefined
  const { member, sinceUs, ms, heldUs } = record.lock
  const isLate =
    node.hasWaited(sinceUs, ms * 1000 + 2 * node.momentUs) &&
    node.hasWaited(
      Math.max(heldUs, node.quietSinceUs()),
      ms * 1000 * Number(node.quietSinceUs() > sinceUs) + 2 * node.momentUs,
    )
  return isLate && `is locked for ${member} for longer than ${ms} ms`
}

export const shareFetchesEndInTime = protocolRule('L2 share fetches end in time', {
  statement:
    'A share fetch makes the leader load the state, and is answered as soon as it can acquire a record. Without one, it waits for ' +
    'as long as it has asked. An acknowledgement is answered as soon as it is stored.',
  source: 'KIP-932',
  NodeTick(_, { node }, model) {
    const calls = model.queues.leaderAt(node).calls.values()
    const outcome = checkEach(calls, (call) => outcomeOfWait(model.node(node), call, model))
    if (outcome !== undefined && outcome !== true) return outcome
    return checkEach(model.queues.all, (queue) => outcomeOfLoad(model.node(node), queue, model)) ?? outcome
  },
  RecordsAcquired: (_, { loaded, call }, model) => call && outcomeOfWait(loaded.node, call, model),
  ShareCallAnswered: (_, { node, call }, model) => outcomeOfWait(model.node(node), call, model),
  ShareResponseSent(_, { node: id, call, hasErrors }, model) {
    const node = model.node(id)
    const { fetch, fetched, session, errors, startedUs } = call
    if (fetch === undefined || !node.isServing || call.mayBeThrottled || !call.isAlone) return undefined
    // A failed load ends a fetch without an error.
    const parts = [...fetched].filter(([, { error }]) => error === undefined)
    const areLoaded = parts.every(
      ([queue, { loaded }]) => loaded !== undefined && loaded === model.queues.leaderAt(id).loaded.get(queue),
    )
    const mustWait =
      session === undefined
        ? errors.includes(errorCode.SHARE_SESSION_LIMIT_REACHED)
        : parts.length > 0 &&
          areLoaded &&
          !hasErrors &&
          fetch.maxRecords > 0 &&
          acquiredBy(call) === 0 &&
          session.end === undefined
    if (!mustWait) return undefined
    return (
      node.mayHaveWaited(startedUs, fetch.maxWaitMs * 1000) ||
      `${node.name} answered ${nameOf(call)} without records before its ${fetch.maxWaitMs} ms were up`
    )
  },
})

function outcomeOfWait(node: Node, call: ShareCall, model: Model): Outcome {
  const { fetch, fetched, startedUs, errors } = call
  const fromUs = Math.max(acknowledgedUs(call), node.quietSinceUs())
  const mayWait = fetched.size > 0 || errors.includes(errorCode.SHARE_SESSION_LIMIT_REACHED)
  const waitUs = mayWait ? Math.max(fetch!.maxWaitMs, CONFIRMATION_WAIT_MS) * 1000 : 0
  const workUs = MOMENTS * node.momentUs + node.diskReadUs - call.readUs
  if (
    node.hasWaited(fromUs, workUs + (node.quietSinceUs() > startedUs ? waitUs : 0)) &&
    node.hasWaited(startedUs, waitUs + workUs)
  )
    return `${node.name} has not answered ${nameOf(call)} after ${Math.round((model.nowUs - startedUs) / 1000)} ms, although nothing is left to wait for`
  const isHungry = fetch !== undefined && fetch.maxRecords > 0 && fetch.minBytes <= 1 && acquiredBy(call) === 0
  if (!isHungry || !call.isAlone || call.session?.end !== undefined) return true
  const leader = model.queues.leaderAt(node.id)
  // It may wait for the state of another partition, whose turn it is.
  const mayAwaitTurn = [...fetched.keys()].some((queue) => {
    const loaded = leader.loaded.get(queue)
    return loaded !== undefined && !hasHadTimeToAsk(loaded, fromUs, model)
  })
  const turnUs = fromUs + (mayAwaitTurn ? CONFIRMATION_WAIT_MS * 1000 : 0)
  return checkEach(fetched, ([queue, { error }]) => {
    const loaded = error === undefined ? leader.loaded.get(queue) : undefined
    const isSame =
      loaded !== undefined && queue.loadings.of(node.id).unloadedUs < startedUs && !loaded.hasIsolationChanged(call)
    return isSame ? inQueue(queue, problemOfIdleFetch(loaded, call, turnUs, model)) : undefined
  })
}

/** Whether the leader could have had the state confirmed by its share coordinator since that time. */
function hasHadTimeToAsk({ node, queue, loadedUs }: LoadedQueue, fromUs: number, { queues }: Model): boolean {
  const sinceUs = Math.max(fromUs, queues.coordinators.reachableSinceUs(node.id, queue, loadedUs))
  return queues.coordinators.isLeaderLate(node, queue, sinceUs)
}

function problemOfIdleFetch(loaded: LoadedQueue, call: ShareCall, fromUs: number, model: Model): Finding {
  const { readyUs, nextOffset } = loaded
  if (readyUs === undefined || nextOffset === undefined) return false
  if (!hasHadTimeToAsk(loaded, Math.max(fromUs, readyUs), model)) return false
  return loaded.hasReadableBatch && `${nameOf(call)} still waits, although offset ${nextOffset} is available`
}

function outcomeOfLoad(node: Node, queue: Queue, { queues: { coordinators } }: Model): Outcome {
  const askedUs = queue.loadings.get(node.id)?.askedUs
  if (askedUs === undefined || askedUs < coordinators.reachableSinceUs(node.id, queue)) return undefined
  return inQueue(
    queue,
    queue.exists &&
      coordinators.isLeaderLate(node, queue, askedUs) &&
      `${node.name} has not loaded the state that a fetch needs`,
  )
}
