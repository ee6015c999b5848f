import { LOCAL } from '../../model/clock.ts'
import { isOffsetsPartition } from '../../model/groups/stored-group.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import {
  describeState,
  isIdle,
  isPreparing,
  isStatePartition,
  type StoredState,
} from '../../model/transactions/stored-state.ts'
import type { Term } from '../../model/transactions/term.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'
import { Waits } from '../progress/waits.ts'
import { problemOf } from './problem.ts'

/** A marker may wait for a dead connection until its request times out, which takes 30 s. */
const RECOVERY_US = 35_000_000
/** More network hops than a marker needs to be sent again and replicated. */
const HOPS = 100

/** Something that a coordinator must do, and how much undisturbed time it has for that. */
interface Duty {
  readonly what: string
  readonly boundUs: number
  /** The wait starts again when this changes. */
  readonly epoch?: string
}

export const transactionsEnd = guarantee<Waits>('L5 transactions end', {
  statement:
    'The leader of a partition of __transaction_state loads it. It aborts a transaction soon after its timeout, completes a decided one while all partitions are available, and deletes a transactional id soon after it expires.',
  source: 'KIP-98; KAFKA-9777',
  scope: 'node',
  initial: () => new Waits([...LOCAL, 'clock']),
  on: {
    NodeTick(waits, fact, model) {
      const node = model.node(fact.node)
      return checkEach(node.replicas.values(), ({ name, role, endOffset }) => {
        if (role !== 'leader' || !isStatePartition(name)) return undefined
        const terms = model.transactionCoordinators.termsSince(0)
        const term = terms.findLast((one) => one.node === node && one.replica.name === name)
        if (term?.isCurrent === true && term.loadedUs < Infinity)
          return checkEach(term.ids, (id) => checkId(waits, model, term, id))
        if (term?.hasFailed === true) return undefined
        const boundUs = node.slackUs + endOffset * node.momentUs
        return waits.measure(model, node, name) <= boundUs || { message: `${name} is not loaded`, partition: name }
      })
    },
  },
})

function checkId(waits: Waits, model: Model, term: Term, id: string): Outcome {
  const { record } = term.latest(id)
  const { highWatermark, endOffset } = term.replica
  const awaitedEnd = term.readyUs === Infinity ? endOffset : (record?.offset ?? 0) + 1
  if (record?.state === undefined || highWatermark < awaitedEnd) return undefined
  const duty = isPreparing(record.state) ? completionOf(model, term) : deadlineOf(model, term, record.state)
  if (duty === undefined) return undefined
  const condition = [id, record.offset, term.startedUs, term.refusedUs, duty.epoch].join('/')
  const waitedUs = waits.measure(model, term.node, condition)
  if (waitedUs <= duty.boundUs + term.node.slackUs) return true
  const message = `${id} is still ${describeState(record.state)}, ${Math.round(waitedUs / 1000)} ms after ${duty.what}`
  return problemOf(model, id, message, record.state.status)
}

function deadlineOf(model: Model, { node, ids }: Term, state: StoredState): Duty | undefined {
  if (!isIdle(state)) {
    if (model.transactionCoordinators.mayAwaitProducerIds(node, state.producerEpoch)) return undefined
    const intervalMs = node.setting('transaction.abort.timed.out.transaction.cleanup.interval.ms')
    return node.wallMs > state.startMs + state.timeoutMs
      ? { what: 'it timed out', boundUs: boundOf(node, intervalMs) }
      : undefined
  }
  if (node.wallMs < state.updatedMs + node.setting('transactional.id.expiration.ms')) return undefined
  const intervalMs = node.setting('transaction.remove.expired.transaction.cleanup.interval.ms')
  // A check works in slices, and the next one is set when it ends.
  return { what: 'it expired', boundUs: boundOf(node, intervalMs) + 2 * ids.length * node.momentUs }
}

function boundOf({ options }: Node, intervalMs: number): number {
  return intervalMs * (1000 + Math.abs(options.driftPpm ?? 0) / 500)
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
    const minimums = log.replicas.map(({ config }) => config.minInsyncReplicas)
    return (
      log.replicaAt(leader)?.role === 'leader' && isr.length >= Math.min(log.replicationFactor, Math.max(...minimums))
    )
  })
  const involved = model.nodes.filter(
    (node) => node === term.node || logs.some((log) => log.partition!.isr.includes(node.id)),
  )
  const { latest } = model.metadataHistory
  const parties = involved.map(({ id }) => id)
  const [disturbedUs, cutUs] = [model.clock.allQuietSinceUs(parties), model.clock.allQuietSinceUs(parties, [])]
  const isUpToDate = involved.every(({ imageEnd }) => imageEnd >= latest.endOffset)
  if (!isAvailable || !isUpToDate || disturbedUs > model.nowUs || model.isDamaged) return undefined
  // A cut link or a power loss leaves connections that are dead but not closed.
  const brokenUs = Math.max(
    cutUs,
    ...involved.map((node) => (node.lastLossUs > 0 ? node.quietSinceUs(['process']) : 0)),
  )
  if (brokenUs > 0 && brokenUs + RECOVERY_US > model.nowUs && involved.length > 1) return undefined
  const slackUs = Math.max(...involved.map((node) => node.slackUs))
  const epoch = `${disturbedUs}/${latest.endOffset}/${involved.map(({ id }) => Math.floor(model.clock.diskBusyUs(id) / slackUs))}`
  return { what: 'all partitions were available', boundUs: 2 * slackUs + HOPS * model.latencyUs, epoch }
}
