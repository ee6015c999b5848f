import type { TracedRequest } from '../../../broker/observe/events.ts'
import { apiByKey, apis } from '../../../protocol/apis.ts'
import type { EndTxnRequest } from '../../../protocol/messages/26-end-txn.ts'
import { LOCAL } from '../../model/clock.ts'
import type { Excuse } from '../../model/excuses.ts'
import { isOffsetsPartition } from '../../model/groups/stored-group.ts'
import type { Model } from '../../model/model.ts'
import {
  describeState,
  isIdle,
  isPreparing,
  isStatePartition,
  type StoredState,
} from '../../model/transactions/stored-state.ts'
import type { Term } from '../../model/transactions/term.ts'
import { checkEach, guarantee, innerCheck, type Outcome } from '../invariant.ts'
import { Waits } from '../progress/waits.ts'
import { commitTimeoutUs, problemOf } from './availability.ts'

/** More network hops than a marker needs to be sent again and replicated. */
const HOPS = 100
/** A request may hold only one marker, so that those of other partitions are replicated first. */
const HOPS_PER_PARTITION = 4

/** Something that a coordinator must do, and how much undisturbed time it has for that. */
interface Duty {
  readonly what: string
  readonly boundUs: number
  /** The wait starts again when this changes. */
  readonly epoch?: string
  /** It may take longer for this reason. */
  readonly excuse?: Excuse | undefined
}

export const transactionsEnd = guarantee<Waits>('L5 transactions end', {
  statement:
    'The leader of a partition of __transaction_state loads it. It aborts a transaction soon after its timeout, completes a decided one while all partitions are available, and deletes a transactional id soon after it expires.',
  source: 'KIP-98; KAFKA-9777',
  scope: 'node',
  initial: () => new Waits([...LOCAL, 'clock']),
  NodeTick(waits, fact, model) {
    const node = model.node(fact.node)
    return checkEach(node.replicas.values(), ({ name, role, endOffset }) => {
      if (role !== 'leader' || !isStatePartition(name)) return undefined
      const term = model.transactionCoordinators.termsAt(node.id, 0).findLast((one) => one.replica.name === name)
      if (term?.isCurrent === true && term.loadedUs < Infinity)
        return checkEach(term.ids, (id) => checkId(waits, model, term, id))
      // `S16 coordinators fail for a cause` checks the cause of a failure.
      if (term?.hasFailed === true) return undefined
      const isLate = waits.isOverdue(model, node, name, endOffset * node.momentUs)
      return !isLate || { message: `${name} is not loaded`, partition: name }
    })
  },
})

function checkId(waits: Waits, model: Model, term: Term, id: string): Outcome {
  const { record } = term.latest(id)
  const { highWatermark, endOffset } = term.replica
  const awaitedEnd = term.readyUs === Infinity ? endOffset : (record?.offset ?? 0) + 1
  if (record?.state === undefined || highWatermark < awaitedEnd) return undefined
  const duty = isPreparing(record.state) ? completionOf(model, term) : deadlineOf(model, term, record.state)
  if (duty === undefined) return undefined
  const condition = [id, record.offset, term.startedUs, term.refusedUs, duty.epoch, duty.excuse].join('/')
  if (!waits.isOverdue(model, term.node, condition, duty.boundUs)) return true
  if (duty.excuse !== undefined && model.isExcused(duty.excuse, true)) return undefined
  const waitedUs = waits.measure(model, term.node, condition)
  const message = `${id} is still ${describeState(record.state)}, ${Math.round(waitedUs / 1000)} ms after ${duty.what}`
  return problemOf(model, id, message, record.state.status)
}

function deadlineOf(model: Model, { node, ids }: Term, state: StoredState): Duty | undefined {
  const intervalUs = (check: 'abort.timed.out' | 'remove.expired') =>
    node.surelyWaitedUs(node.setting(`transaction.${check}.transaction.cleanup.interval.ms`) * 1000) - model.nowUs
  if (!isIdle(state)) {
    if (node.wallMs <= state.startMs + state.timeoutMs) return undefined
    const mayAwaitIds = model.transactionCoordinators.mayAwaitProducerIds(node, state.producerEpoch)
    return {
      what: 'it timed out',
      boundUs: intervalUs('abort.timed.out'),
      excuse: mayAwaitIds ? "a slow end in a producer's last epoch" : undefined,
    }
  }
  if (node.wallMs < state.updatedMs + node.setting('transactional.id.expiration.ms')) return undefined
  // A check works in slices, and the next one is set when it ends.
  return { what: 'it expired', boundUs: intervalUs('remove.expired') + 2 * ids.length * node.momentUs }
}

/**
 * Undefined while a partition cannot commit, or a node that takes part is disturbed or lacks the latest metadata. All partitions
 * count, because markers wait behind those of other transactions.
 */
function completionOf(model: Model, term: Term): Duty | undefined {
  const logs = [...model.logs.values()].filter((log) => log.partition !== undefined)
  const isAvailable = logs.every((log) => {
    const { leader, isr } = log.partition!
    if (leader < 0) return false
    if (isOffsetsPartition(log.name) && model.groups.termsAt(leader).get(log.name)?.state !== 'serving') return false
    const minimum = Math.max(...log.replicas.map(({ config }) => config.minInsyncReplicas))
    return log.replicaAt(leader)?.role === 'leader' && isr.length >= Math.min(log.replicationFactor, minimum)
  })
  if (!isAvailable) return undefined
  // A commit also waits for a replica that the leader has proposed for the ISR, until a controller responds (KIP-497).
  const proposed = logs.flatMap((log) => model.leaderships.of(log.replicaAt(log.partition!.leader))?.proposed ?? [])
  if (proposed.some((id) => !model.node(id).isServing)) return undefined
  const parties = [...new Set([term.node.id, ...logs.flatMap((log) => log.partition!.isr), ...proposed])]
  const involved = model.nodes.filter(({ id }) => parties.includes(id))
  const { latest } = model.metadataHistory
  const disturbedUs = model.clock.allQuietSinceUs(parties)
  const cutUs = model.clock.allQuietSinceUs(parties, [])
  const isUpToDate = involved.every(({ imageEnd }) => imageEnd >= latest.endOffset)
  if (!isUpToDate || disturbedUs > model.nowUs) return undefined
  // A cut link or a power loss leaves connections that are dead but not closed.
  const brokenUs = Math.max(cutUs, ...involved.map((one) => (one.lastLossUs > 0 ? one.quietSinceUs(['process']) : 0)))
  if (brokenUs > 0 && brokenUs + term.node.reconnectionUs > model.nowUs && involved.length > 1) return undefined
  const slackUs = Math.max(...involved.map((node) => node.slackUs))
  const epoch = `${disturbedUs}/${latest.endOffset}/${involved.map(({ id }) => Math.floor(model.clock.busyUs(id) / slackUs))}`
  const boundUs = 2 * slackUs + (HOPS + HOPS_PER_PARTITION * logs.length) * model.latencyUs
  const excuse = model.damageTo(() => true)?.overUs === Infinity ? 'unfinished operations' : undefined
  return { what: 'all partitions were available', boundUs, epoch, excuse }
}

/** InitProducerId is left out, because it may wait for the controller. */
const commands = [apis.addPartitionsToTxn, apis.addOffsetsToTxn, apis.endTxn] as const
const watched = [...commands, apis.describeTransactions, apis.listTransactions].map(({ key }) => key)

export const coordinatorsRespond = innerCheck('L2 transaction coordinators respond', {
  statement:
    'A transaction coordinator responds soon if none of its records waits to be committed, and otherwise after the commit timeout at the latest.',
  source: 'KIP-98',
  scope: 'node',
  // The requests that the broker has started and not answered.
  initial: () => ({ waits: new Waits(), pending: new Map<TracedRequest, { name: string; id: number }>(), started: 0 }),
  BrokerStarting: ({ pending }) => pending.clear(),
  RequestStarted(state, { api, clientId, request }) {
    if (request === undefined || !watched.includes(api)) return
    state.pending.set(request, { name: `${apiByKey(api)?.name} of ${clientId}`, id: state.started++ })
  },
  RequestAnswered: ({ pending }, { request }) => (request !== undefined && pending.delete(request)) || undefined,
  NodeTick: ({ waits, pending }, fact, model) =>
    checkEach(pending, ([{ body }, { name, id }]) => {
      const node = model.node(fact.node)
      const coordinators = model.transactionCoordinators
      const mayAwaitIds =
        name.startsWith('EndTxn') && coordinators.mayAwaitProducerIds(node, (body as EndTxnRequest).producerEpoch)
      const isWithin = (wait: string, us: number) => !waits.isOverdue(model, node, `${id}/${mayAwaitIds}/${wait}`, us)
      const commitUs = commitTimeoutUs(node) + node.slackUs
      if (mayAwaitIds && !isWithin('ids', node.requestTimeoutUs + commitUs))
        return `${name} still waits for producer ids`
      const isLate = (wait: string, us: number) =>
        !isWithin(wait, us) && !model.isExcused("a slow end in a producer's last epoch", mayAwaitIds)
      const logs = coordinators.termsAt(node.id).map(({ replica }) => replica)
      const ends = logs.map(({ highWatermark, endOffset }) => (highWatermark < endOffset ? -1 : endOffset))
      if (!ends.includes(-1) && isLate(ends.join(), 0))
        return `${name} has no response, although everything is committed`
      return !isLate('commit', commitUs) || `${name} has no response after the commit timeout`
    }),
})
