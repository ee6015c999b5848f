/** Ends all faults. The replicas must then become equal, accept and delete records, keep nothing of old requests, and stop cleanly. */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { FULL_DIRECTORY } from '../../protocol/uuid.ts'
import { asProblem } from '../../sim/invariants/invariant.ts'
import { catchUpOutcome } from '../../sim/invariants/progress/replicas-catch-up.ts'
import { configRecord } from '../fixtures/observed-cluster.ts'
import { firstOf } from '../harness/present.ts'
import { ensure } from '../harness/property.ts'
import { listed } from '../harness/words.ts'
import { byTopic, newBatch, type Target, targetsAt } from './clients.ts'
import type { Cluster } from './cluster.ts'
import { CLIENT } from './network.ts'
import { FETCH_WAIT_MS } from './setup.ts'

const RECOVERY_MS = 3000
const CHECK_MS = 50
/** Each repetition repairs a flipped bit, and a case has far fewer. */
const REPETITIONS_MAX = 20

export async function recover(cluster: Cluster): Promise<void> {
  const { stage } = cluster
  heal(cluster)
  await awaitReportsOfFullDisks(cluster)
  for (const { disk } of stage.machines.nodes) if (disk.othersBytes > 0) disk.othersBytes = 0
  await settle(cluster)
  await askLeaders(cluster, produceTo, RECOVERY_MS)
  // Followers learn of a deletion when their fetches end, and confirm it before the next ones do.
  await askLeaders(cluster, deleteFrom, 1.9 * FETCH_WAIT_MS)
  for (const broker of cluster.serving) broker.stop()
  await stage.pass(2 * FETCH_WAIT_MS)
  for (const { id, end, services } of cluster.brokers.values()) {
    const { produces, fetches, deletions } = services.partitions
    ensure(end === 'clean', `broker ${id} does not stop`)
    ensure(
      produces.size + fetches.size + deletions.size === 0,
      `broker ${id} keeps a request whose connection has closed`,
    )
  }
}

/** Full disks stay. */
function heal({ stage, network, controller, brokers }: Cluster): void {
  for (const { node, traffic } of network.holds) network.release(node, traffic)
  for (const held of network.held) network.deliver(held)
  for (const { disk } of stage.machines.nodes) disk.injector = undefined
  for (const broker of brokers.values()) broker.learn('all batches')
  for (const { name: topic } of controller.image.topics()) {
    const limits = [...controller.image.topicSettings(topic).keys()].filter((name) => name.includes('throttled'))
    controller.commit(limits.map((name) => configRecord(name, null, topic)))
  }
}

/** A full disk outlasts the other faults, until the controller knows enough to move the leadership away from it. */
async function awaitReportsOfFullDisks(cluster: Cluster): Promise<void> {
  const { stage } = cluster
  for (let ms = 0; ; ms += CHECK_MS) {
    const [unreported] = unreportedReplicas(cluster)
    if (unreported === undefined) return
    ensure(
      ms < RECOVERY_MS,
      `after ${RECOVERY_MS} ms, the controller does not know that ${unreported} is on a full disk`,
      'a broker with a full disk reports each replica that another in-sync one could replace',
    )
    await stage.pass(CHECK_MS)
  }
}

function* unreportedReplicas({ stage: { model }, serving }: Cluster): Generator<string> {
  for (const { id } of serving.filter(({ services }) => services.directory.isFull))
    for (const partition of model.metadata.partitions.values()) {
      const { replicas, directories, isr, leader } = partition
      const unmarked = isr.filter((each) => directories[replicas.indexOf(each)] !== FULL_DIRECTORY)
      if (leader >= 0 && unmarked.length > 1 && unmarked.includes(id) && model.metadata.isAvailable(partition, id))
        yield `${model.metadata.nameOf(partition)} on broker ${id}`
    }
}

async function settle(cluster: Cluster): Promise<void> {
  const { stage, controller, brokers } = cluster
  const limitMs = RECOVERY_MS + fetchWaitsMs(cluster)
  for (let ms = 0; ; ms += CHECK_MS) {
    for (const { id, state } of brokers.values()) {
      if (state === 'ended') cluster.start(id)
      else if (state === 'serving' && !controller.isActive(id)) controller.unfence(id)
    }
    await stage.pass(CHECK_MS)
    const [problem] = problemsOf(cluster)
    if (problem === undefined) return
    ensure(
      ms < limitMs,
      `${limitMs} ms after the last fault, ${problem}`,
      'without faults, every replica catches up with its leader, and no work is left',
    )
  }
}

/** As in Kafka, a fetch that may return less than it waits for takes its whole time, even if the follower is behind. */
function fetchWaitsMs({ stage: { setup, model } }: Cluster): number {
  if ((setup.fetchBytesMin ?? 1) <= setup.fetchBytes) return 0
  const replicas = [...model.logs.values()].flatMap((log) => log.replicas)
  return FETCH_WAIT_MS * Math.max(0, ...replicas.map(({ batches }) => batches.length))
}

function* problemsOf(cluster: Cluster): Generator<string> {
  const { stage, network, brokers, ids } = cluster
  const { model } = stage
  for (const { id, state, retentions, services } of brokers.values()) {
    if (state !== 'serving') yield `broker ${id} is ${state}`
    if (stage.clock.quietSinceUs(id, ['disk']) > stage.nowUs || services.directory.isFull)
      yield `broker ${id} waits for its disk`
    if (retentions > 0) yield `broker ${id} is still applying retention`
    if (services.fetchBytes.taken > 0) yield `broker ${id} holds memory for a fetch`
    for (const { log } of services.partitions.all())
      if (log.damage.from !== undefined) yield `${log.directory} on broker ${id} is still damaged`
    const assigned = [...model.metadata.partitions.values()].filter(({ replicas }) => replicas.includes(id))
    const { length } = [...services.partitions.all()]
    if (length !== assigned.length) yield `broker ${id} has ${length} replicas instead of ${assigned.length}`
  }
  const outcome = catchUpOutcome(model, ids)
  if (outcome !== true && outcome !== undefined) yield asProblem(outcome).message
  for (const { request } of network.calls) if (request.client === CLIENT) yield `${request.api.name} has no response`
  for (const [key, partition] of model.metadata.partitions) {
    const name = model.metadata.nameOf(partition)
    const leader = partition.leader < 0 ? undefined : model.logs.get(key)?.replicaAt(partition.leader)
    const leadership = model.leaderships.of(leader)
    if (leader === undefined || leadership === undefined) return yield `${name} has no leader`
    if (leadership.proposed !== undefined) yield `the ISR change of ${name} is pending`
    for (const id of partition.replicas) {
      const { highWatermark, startOffset = -1, leaderEpoch } = leader.log!.replicaAt(id) ?? {}
      const where = `${name} on broker ${id}`
      if (!model.metadata.isAvailable(partition, id)) yield `the controller does not know the directory of ${where}`
      if (partition.directories[partition.replicas.indexOf(id)] === FULL_DIRECTORY) yield `${where} is marked as full`
      if (leaderEpoch !== partition.leaderEpoch) yield `${where} is in epoch ${leaderEpoch}`
      if (highWatermark !== leader.endOffset)
        yield `${where} has the high watermark ${highWatermark}, not ${leader.endOffset}`
      const confirmed = id === partition.leader ? startOffset : (leadership.fetches.get(id)?.logStartOffset ?? -1)
      if (confirmed < leader.startOffset) yield `${where} has not confirmed the log start offset ${leader.startOffset}`
    }
  }
}

/**
 * Each leader must respond with success within this time. A flipped bit outlasts the other faults until a read finds it, and then its
 * replica is withdrawn. So if the requests lead to such a read, they are repeated after the repair.
 */
async function askLeaders(cluster: Cluster, ask: typeof produceTo, withinMs: number, repetitions = 0): Promise<void> {
  const targets = cluster.ids
    .flatMap((id) => targetsAt(cluster, id))
    .filter(({ replica }) => replica?.role === 'leader')
  const { damageFindings } = cluster
  const open = new Set(targets.map(({ name }) => name))
  for (const target of targets) ask(cluster, target, (code) => code === errorCode.NONE && open.delete(target.name))
  await cluster.stage.pass(withinMs, () => open.size === 0)
  if (cluster.damageFindings > damageFindings) {
    ensure(
      repetitions < REPETITIONS_MAX,
      `the brokers still find damage after ${REPETITIONS_MAX} repairs`,
      'a repair removes the damage that was found',
    )
    await settle(cluster)
    return askLeaders(cluster, ask, withinMs, repetitions + 1)
  }
  ensure(
    open.size === 0,
    () => `the last request for ${listed(open)} has not succeeded in ${withinMs} ms`,
    'without faults, each leader responds with success',
  )
}

function produceTo(cluster: Cluster, target: Target, done: (code: number) => void): void {
  const topicData = byTopic([target], ({ index }) => ({ index, records: newBatch(cluster, 1) }))
  const body = { transactionalId: null, acks: -1, timeoutMs: RECOVERY_MS, topicData }
  cluster.stage.context.note(`a producer sends a record with acks=all to ${target.name}`)
  cluster.request({ to: target.to, api: apis.produce, body }, ({ responses }) =>
    done(firstOf(firstOf(responses).partitionResponses).errorCode),
  )
}

function deleteFrom(cluster: Cluster, target: Target, done: (code: number) => void): void {
  if (!target.replica!.config.cleanupPolicy.includes('delete')) return done(errorCode.NONE)
  const body = {
    topics: byTopic([target], ({ index }) => ({ partitionIndex: index, offset: -1 })),
    timeoutMs: RECOVERY_MS,
  }
  cluster.stage.context.note(`a client sends DeleteRecords for all of ${target.name}`)
  cluster.request({ to: target.to, api: apis.deleteRecords, body }, ({ topics }) =>
    done(firstOf(firstOf(topics).partitions).errorCode),
  )
}
