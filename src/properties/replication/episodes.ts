/** Commands of several steps. Single steps seldom make a fault last just long enough for something to happen behind it. */

import { FULL_DISK_LOOK_US } from '../../broker/replication/full-replicas.ts'
import { without } from '../../sim/model/metadata/node-lists.ts'
import type { Command, Step } from '../harness/stateful.ts'
import {
  askForOffset,
  deleteRecords,
  isOpen,
  produce,
  sendMarker,
  targetsAt,
  transact,
  writeInTransaction,
} from './clients.ts'
import type { Action, Cluster } from './cluster.ts'
import { consume, consumeBacklog, consumeFrom, repeatWaitingFetches } from './consumers.ts'
import { configureTopic, elect, fenceBroker, retainNow, unfenceBroker } from './decisions.ts'
import {
  closeConnection,
  damageBatch,
  delayDisk,
  deliverAbandoned,
  disturbDisk,
  endProcessOf,
  fillOrFreeDisk,
  holdOneResponse,
  holdTraffic,
  releaseTraffic,
  startProcess,
} from './faults.ts'
import type { Traffic } from './network.ts'
import { BACKOFF_MS, FETCH_WAIT_MS, LAG_MS, REQUEST_TIMEOUT_MS, TIMEOUT_MS } from './setup.ts'

/** Outlasts a few actions. */
const SLOW_DISK_MS = 60

const cuts: readonly (readonly Traffic[])[] = [
  ['requests to leaders', 'responses from leaders'],
  ['metadata'],
  ['metadata', 'requests to leaders'],
  [],
]

/** A broker misses some of these actions, and returns. */
export function brokerOutage(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* (cluster, step) {
    const id = step.pick(cluster.ids)
    const cut = step.pick(cuts)
    for (const traffic of cut) yield holdTraffic(id, traffic)
    if (cut.length === 0) yield endProcessOf(id)
    if (!step.oneIn(4)) yield fenceBroker(id)
    yield* seriesOf(meanwhile, step)
    const recovery = cut.length === 0 ? startProcess : unfenceBroker(id)
    yield* repairs(step, recovery, ...cut.map((traffic) => releaseTraffic(id, traffic)))
  })
}

/** Some requests of a broker arrive only after it has restarted, and after some of these actions. */
export function staleRequestsAfterRestart(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* ({ ids }, step) {
    const id = step.pick(ids)
    const traffic = step.oneIn(3) ? 'requests to the controller' : 'requests to leaders'
    yield* [holdTraffic(id, traffic), produce, endProcessOf(id), startProcess]
    yield* seriesOf(meanwhile, step, 2)
    yield* repairs(step, releaseTraffic(id, traffic))
  })
}

/** A follower falls behind, often below the log start. One of its responses arrives only after its retries and some of these actions. */
export function laggingFollower(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* ({ controller }, step) {
    const { leader, replicas } = step.pick(controller.partitions)
    const id = step.pickIfAny(without(replicas, [leader]))!
    yield* [holdTraffic(id, 'requests to leaders'), fenceBroker(id), produce, produce]
    if (!step.oneIn(4)) yield* [produce, deleteRecords]
    yield* [holdOneResponse(id), unfenceBroker(id), releaseTraffic(id, 'requests to leaders')]
    yield pause(2.5 * BACKOFF_MS)
    yield* seriesOf(meanwhile, step, 3)
    yield releaseTraffic(id, 'late response')
  })
}

/** No broker can replicate, and none is fenced for it. Records follow each of these actions, so the logs can diverge many times. */
export function stalledReplication(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* ({ ids }, step) {
    const traffic = step.pick(['responses from leaders', 'requests to leaders'])
    for (const id of ids) yield holdTraffic(id, traffic)
    for (const action of seriesOf(meanwhile, step, 5)) yield* [action, produce]
    yield* repairs(step, ...ids.map((id) => releaseTraffic(id, traffic)))
  })
}

/** A leader is replaced without knowing it, and both leaders take records. Some of these actions precede its return, and one follows. */
export function zombieLeader(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* ({ controller }, step) {
    const { leader, isr } = step.pick(controller.partitions)
    if (isr.length < 2) return
    yield holdTraffic(leader, 'metadata')
    yield fenceBroker(leader)
    yield* [produce, produce, produce]
    yield* seriesOf(meanwhile, step, 2)
    yield* repairs(step, unfenceBroker(leader), releaseTraffic(leader, 'metadata'))
    yield step.pick(meanwhile)
  })
}

/** A leader proposes a follower for the ISR, and some of these actions happen before it learns the outcome. */
export function slowIsrChange(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* ({ controller }, step) {
    const { leader, replicas } = step.pick(controller.partitions)
    const follower = step.pickIfAny(without(replicas, [leader]))!
    if (leader < 0) return
    const traffic = step.oneIn(4) ? 'responses from the controller' : 'requests to the controller'
    // A leader that is alone in the ISR cannot void a proposal, and must withdraw it after a while.
    const isAlone = step.oneIn(3)
    for (const id of isAlone ? without(replicas, [leader]) : [follower]) yield fenceBroker(id)
    yield holdTraffic(leader, traffic)
    yield unfenceBroker(follower)
    yield pause(FETCH_WAIT_MS)
    const faults = [fenceBroker(follower), holdTraffic(follower, 'requests to leaders'), closeConnection]
    for (const fault of faults) if (!step.oneIn(4)) yield fault
    if (step.oneIn(3)) yield* [endProcessOf(follower), startProcess]
    if (step.oneIn(2)) yield pause(step.integer(TIMEOUT_MS, 3 * TIMEOUT_MS))
    yield* seriesOf(meanwhile, step, 1)
    yield releaseTraffic(leader, traffic)
    if (step.oneIn(2)) yield* [pause(isAlone ? 2 * LAG_MS : FETCH_WAIT_MS), produce]
    yield* seriesOf(meanwhile, step, 2)
    yield* repairs(step, unfenceBroker(follower), releaseTraffic(follower, 'requests to leaders'))
  })
}

/** A request waits for followers or for the disk, while some of these actions change the epoch under it. */
export function epochChangeDuringRequest(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* ({ controller, ids }, step) {
    const { leader } = step.pick(controller.partitions)
    if (leader < 0) return
    const held = step.oneIn(2) ? without(ids, [leader]) : []
    for (const id of held) yield holdTraffic(id, 'responses from leaders')
    if (held.length === 0) yield disturbDisk('read')
    yield* seriesOf(held.length === 0 ? [consume, askForOffset] : [produce, transact], step, 2)
    if (held.length > 0 && step.oneIn(4)) yield pause(0.75 * LAG_MS)
    yield* seriesOf(meanwhile, step, 2)
    if (held.length === 0) yield pause(FETCH_WAIT_MS)
    for (const id of held) yield releaseTraffic(id, 'responses from leaders')
  })
}

/** A deletion waits for the disk or for the followers, while some of these actions change the leadership under it. */
export function slowDeletion(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* ({ controller, ids }, step) {
    const { leader } = step.pick(controller.partitions)
    if (leader < 0) return
    const held = step.oneIn(2) ? without(ids, [leader]) : []
    yield* [produce, produce]
    for (const id of held) yield holdTraffic(id, 'requests to leaders')
    if (held.length === 0) yield delayDisk(leader, 'sync', SLOW_DISK_MS)
    yield* seriesOf([deleteRecords], step, 2)
    yield* seriesOf(meanwhile, step, 3)
    yield pause(SLOW_DISK_MS)
    for (const id of held) yield releaseTraffic(id, 'requests to leaders')
  })
}

/** A broker waits for the coordinator about all its partitions, while a marker or some of these actions overtake the response. */
export function slowVerification(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* (cluster, step) {
    if (cluster.controller.partitions.length > 1) yield elect
    const { leader } = step.pick(cluster.controller.partitions)
    if (leader < 0) return
    const targets = targetsAt(cluster, leader)
    const producerId = step.integer(1, 2)
    for (const target of targets) if (isOpen(target, producerId)) yield sendMarker(target, producerId)
    yield* [holdTraffic(leader, 'responses from the controller'), writeInTransaction(targets, producerId)]
    yield* seriesOf([sendMarker(step.pick(targets), producerId), ...meanwhile], step, 3)
    yield releaseTraffic(leader, 'responses from the controller')
  })
}

/** Writes queue behind a flush that outlasts their deadlines, while some of these actions happen. */
export function stuckFlush(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* (cluster, step) {
    const { leader } = step.pick(cluster.controller.partitions)
    if (leader < 0) return
    if (!targetsAt(cluster, leader).some(({ replica }) => replica?.config.flushMessages === 1))
      yield configureTopic({ 'flush.messages': [1] })
    const ms = step.pick([0.8, 1.6]) * REQUEST_TIMEOUT_MS
    yield* [delayDisk(leader, 'sync', ms), produce, produce]
    yield* seriesOf(meanwhile, step, 2)
    yield pause(ms)
  })
}

/** A leader finds a damaged batch. Its first reports may get no response, and some of these actions happen during the repair. */
export function repair(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* ({ controller }, step) {
    const { leader } = step.pick(controller.partitions)
    if (leader < 0) return
    const traffic = step.pick(['requests to the controller', 'responses from the controller', 'metadata'] as const)
    yield* [produce, produce, damageBatch(leader)]
    if (!step.oneIn(3)) yield holdTraffic(leader, traffic)
    yield* [consumeBacklog(leader), consumeBacklog(leader), pause(step.integer(1, 3) * TIMEOUT_MS)]
    yield* seriesOf(meanwhile, step, 2)
    yield* repairs(step, releaseTraffic(leader, traffic))
    yield* seriesOf([pause(FETCH_WAIT_MS), ...meanwhile], step)
  })
}

/** A broker is killed at some point of a repair. The other brokers may be fenced meanwhile, so that the partition has no leader. */
export function interruptedRepair(weight: number): Command<Cluster> {
  return episode(weight, function* ({ controller, ids }, step) {
    const { leader } = step.pick(controller.partitions)
    if (leader < 0) return
    const fenced = step.oneIn(3) ? without(ids, [leader]) : []
    yield* [produce, produce, damageBatch(leader), consumeBacklog(leader), pause(step.integer(1, 5 * FETCH_WAIT_MS))]
    for (const id of fenced) yield fenceBroker(id)
    yield* [endProcessOf(leader, ['process']), startProcess, unfenceBroker(leader), pause(2 * FETCH_WAIT_MS)]
    for (const id of fenced) yield unfenceBroker(id)
  })
}

/** A request is certain to wait for the disk, while some of these actions change the log or the leadership under it. */
export function slowDisk(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* ({ controller }, step) {
    const { leader } = step.pick(controller.partitions)
    if (leader < 0) return
    yield* seriesOf([transact, transact, produce], step, 3)
    yield* [delayDisk(leader, 'read', SLOW_DISK_MS), consumeBacklog(leader), consumeBacklog(leader)]
    yield* seriesOf(meanwhile, step, 3)
    yield* [pause(SLOW_DISK_MS), repeatWaitingFetches(leader)]
  })
}

/** The cleaner reaches an aborted transaction while a consumer's read of it waits for the disk. */
export function cleaningUnderFetch(weight: number): Command<Cluster> {
  return episode(weight, function* (cluster, step) {
    const target = step.pick(targetsAt(cluster, step.pick(cluster.ids)))
    if (target.replica?.role !== 'leader' || !target.replica.mayBeCompacted) return
    // The cleaner keeps the last batch of each producer.
    for (const producerId of [1, 2, 1, 2])
      yield* [writeInTransaction([target], producerId), sendMarker(target, producerId)]
    const aborted = step.pickIfAny(target.replica.transactions.slice(-4, -2).filter(({ isAborted }) => isAborted))
    if (aborted === undefined) return
    yield* [delayDisk(target.to, 'read', 3 * SLOW_DISK_MS), consumeFrom(target, aborted.firstOffset)]
    // The first cleaning removes its records, and the second its entry in the transaction index.
    for (let left = 2; left > 0; left--) yield* [produce, produce, retainNow, pause(SLOW_DISK_MS)]
  })
}

/** A disk stays full until its broker has told the controller, which it must do again afterwards. */
export function fullDisk(weight: number, meanwhile: readonly Action[]): Command<Cluster> {
  return episode(weight, function* (_, step) {
    yield* [fillOrFreeDisk, produce, produce, pause(FULL_DISK_LOOK_US / 1000)]
    yield* seriesOf(meanwhile, step, 2)
    yield fillOrFreeDisk
  })
}

/** Faults end in any order, and the requests that they have left in the network arrive in between. */
function repairs(step: Step, ...actions: readonly Action[]): Action[] {
  return step.some(actions, actions.length).flatMap((action) => [action, deliverAbandoned])
}

function pause(ms: number): Action {
  return (_, step) => {
    step.say(`${ms} ms pass`)
    return ms
  }
}

function seriesOf(actions: readonly Action[], step: Step, countMax = 4): Action[] {
  return Array.from({ length: step.integer(1, countMax) }, () => step.pick(actions))
}

function episode(weight: number, actionsOf: (cluster: Cluster, step: Step) => Iterable<Action>): Command<Cluster> {
  return {
    weight,
    async run(cluster, step) {
      for (const action of actionsOf(cluster, step)) await step.part(() => cluster.perform(action, step))
    },
  }
}
