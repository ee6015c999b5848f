/** The preconditions say when a decision is allowed. This checks that the decisions that are due are made in time. */

import { apiByKey, apis } from '../../../protocol/apis.ts'
import type { ControllerFact } from '../../model/controller/facts.ts'
import type { Term } from '../../model/controller/term.ts'
import { isReportedFull } from '../../model/metadata/cluster-state.ts'
import type { Model } from '../../model/model.ts'
import { NEEDLESS_BELOW, Waste } from '../../model/tolerance.ts'
import { checkEach, innerCheck, type Outcome, protocolRule } from '../invariant.ts'
import { candidatesOf, describePartition, isReady } from './listeners.ts'

interface Wait {
  readonly sinceUs: number
  /** When it was first found to be too long, since the last slice. Requests that arrive later queue behind the next one. */
  overdueUs?: number | undefined
}

/** The state holds the wait for each decision of a controller's term, by subject. */
export const timelyDecisions = protocolRule('L4 the controller acts in time', {
  statement:
    'An undisturbed controller fences a silent broker after the session timeout, elects leaders at its intervals, and keeps the metadata log moving.',
  source: 'KIP-631; KIP-835',
  initial: () => new WeakMap<Term, ReadonlyMap<string, Wait>>(),
  // A decision changes many partitions in slices, and each of them queues behind the requests that are waiting.
  ControllerDecided(waits, { term, records }) {
    if (records.some(({ type }) => type === 'PartitionChangeRecord'))
      for (const wait of waits.get(term)?.values() ?? []) wait.overdueUs = undefined
  },
  NodeTick: (waits, { node }, model) => {
    const term = model.controllers.termAt(node)
    if (term === undefined) return undefined
    const before = waits.get(term)
    const due = new Map<string, Wait>()
    waits.set(term, due)
    return checkEach(term.history.current.isInTransaction ? [] : dutiesOf(term), ([subject, withinMs, lack]) => {
      const wait = before?.get(subject) ?? { sinceUs: model.nowUs }
      due.set(subject, wait)
      if (!term.node.isOverdue(wait.sinceUs, withinMs * 1000)) return true
      wait.overdueUs ??= model.nowUs
      if (model.isExcused('a decision behind earlier requests', term.hasWorkFromBefore(wait.overdueUs))) return true
      return `controller ${node} ${lack} after ${Math.round((model.nowUs - wait.sinceUs) / 1000)} ms`
    })
  },
})

/** The subject changes whenever the wait starts again. */
function* dutiesOf(term: Term): Generator<readonly [subject: string, withinMs: number, lack: string]> {
  const { node } = term
  const { latest: state, current } = term.history
  // A controller waits for the commit of one fencing before the next.
  for (const [id, { isFenced, brokerEpoch }] of state.endOffset > node.deliveredEnd ? [] : state.brokers) {
    // A session lasts while a heartbeat waits, and from its response on.
    if (term.heartbeats(state, id).length > 0) continue
    const subject = `broker ${id}/${brokerEpoch}/${term.answeredUs.get(id)}`
    if (!isFenced) yield [subject, term.sessionUs / 1000, `has not fenced the silent broker ${id}`]
  }
  const balances = node.isEnabled('auto.leader.rebalance.enable')
  for (const [key, partition] of state.partitions) {
    const { topicId, leader, replicas, partitionEpoch } = partition
    if (leader === replicas[0] || (leader >= 0 && !balances)) continue
    const isAvailable = (id: number): boolean => isReady(term, state, partition, id)
    const subject = `${key}/${partitionEpoch}`
    const lacks = (whom: string) =>
      `has not elected ${whom} of ${state.nameOf(partition)} ${describePartition(partition)}`
    if (leader < 0 && (term.allowsUnclean(state, topicId) ? replicas : candidatesOf(partition)).some(isAvailable))
      yield [subject, node.setting('unclean.leader.election.interval.ms'), lacks('a leader')]
    else if (
      balances &&
      partition.isr.includes(replicas[0]!) &&
      isAvailable(replicas[0]!) &&
      !isReportedFull(partition, replicas[0]!)
    )
      yield [subject, node.setting('leader.imbalance.check.interval.seconds') * 1000, lacks('the preferred leader')]
  }
  // A node that is alone writes no NoOp records.
  const idleMs = node.setting('metadata.max.idle.interval.ms')
  if (idleMs > 0 && node.isInCluster) yield [`log ${current.endOffset}`, idleMs, 'has appended no NoOp record']
}

/** A request may be examined in this many slices, each in an event of its own. */
const SLICES_MAX = 40

interface Pending {
  readonly api: number
  /** Counts the node's requests from 1. */
  readonly ordinal: number
  /** Since when nothing has been left to wait for, where the metadata log ended then, and how many requests had arrived. */
  idle?: { readonly sinceUs: number; readonly endOffset: number; readonly arrived: number } | undefined
}

/** Brokers and clients retry a request that gets no response, so nothing else would show it. */
export const controllerResponds = innerCheck('L2 the controller responds', {
  statement: 'A controller responds to a request as soon as all its decisions are committed, or when it resigns.',
  source: 'KIP-631',
  scope: 'node',
  // `lastHeartbeat` is the ordinal of the last heartbeat that got a response.
  initial: () => ({ pending: new Map<object, Pending>(), isActive: false, arrived: 0, lastHeartbeat: 0 }),
  ControllerRequestStarted(state, { api, request }) {
    state.pending.set(request, { api, ordinal: ++state.arrived })
  },
  ControllerRequestAnswered(state, { api, request }) {
    const ordinal = state.pending.get(request)?.ordinal
    if (api === apis.brokerHeartbeat.key) state.lastHeartbeat = ordinal ?? 0
    // Requests are handled in order, so a later one has waited for this one.
    for (const other of state.pending.values())
      if (ordinal !== undefined && other.ordinal > ordinal) other.idle = undefined
    return state.pending.delete(request) || undefined
  },
  ControllerElected: (state) => restartWaits(state, true),
  ControllerResigned: (state) => restartWaits(state, false),
  ControllerDecided: (state) => restartWaits(state, true),
  ProcessEnded(state) {
    state.pending.clear()
    state.isActive = false
  },
  NodeTick({ pending, isActive, arrived, lastHeartbeat }, { node: id }, model) {
    if (pending.size === 0) return undefined
    const node = model.node(id)
    const { endOffset } = node.metadataLog
    if (isActive && node.deliveredEnd < endOffset) return undefined
    return checkEach(pending.values(), (request) => {
      request.idle ??= { sinceUs: model.nowUs, endOffset, arrived }
      // NoOp records and heartbeats are handled only between operations, so they show that no long one is in progress.
      if (isActive && endOffset === request.idle.endOffset && lastHeartbeat <= request.idle.arrived) return undefined
      // The controller first waits for a response from a new voter.
      const probeMs = request.api === apis.addRaftVoter.key ? node.setting('controller.quorum.request.timeout.ms') : 0
      if (!node.isOverdue(request.idle.sinceUs, SLICES_MAX * node.momentUs + probeMs * 1000)) return undefined
      const although = isActive ? 'all its decisions are committed' : 'it is not active'
      return `the controller has not responded to ${apiByKey(request.api)?.name}, although ${although}`
    })
  },
})

function restartWaits(state: { pending: Map<object, Pending>; isActive: boolean }, isActive: boolean): undefined {
  state.isActive = isActive
  for (const request of state.pending.values()) request.idle = undefined
}

export const noOpRecords = innerCheck<Idleness>('S21 NoOp records are due', {
  statement:
    'A controller does not keep appending NoOp records long before metadata.max.idle.interval.ms has passed, and appends none if that is 0.',
  source: 'KIP-835',
  initial: () => new WeakMap(),
  ControllerDecided: checkIdleness,
  ControllerIdled: checkIdleness,
})

/** For each term, its last append. */
type Idleness = WeakMap<Term, { readonly appendedUs: number; readonly waste: Waste }>

function checkIdleness(terms: Idleness, { type, node, term }: ControllerFact, { nowUs }: Model): Outcome {
  const { appendedUs = term.startedUs, waste = new Waste() } = terms.get(term) ?? {}
  terms.set(term, { appendedUs: nowUs, waste })
  if (type !== 'ControllerIdled') return undefined
  const intervalMs = term.node.setting('metadata.max.idle.interval.ms')
  const isEarly = !term.node.mayHaveWaited(appendedUs, intervalMs * 1000 * NEEDLESS_BELOW)
  if (intervalMs > 0 && !waste.isExcessive('NoOp records', isEarly)) return true
  return `controller ${node} appends a NoOp record after ${Math.round((nowUs - appendedUs) / 1000)} ms, but its interval is ${intervalMs} ms`
}
