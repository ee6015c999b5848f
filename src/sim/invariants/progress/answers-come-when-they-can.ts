import { apis } from '../../../protocol/apis.ts'
import { ACKS, METADATA_PARTITION } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBytes,
  batchCompression,
  LOG_OVERHEAD,
  readBatchHeader,
} from '../../../protocol/record-batch.ts'
import { BACKGROUND_TASK_US_MAX } from '../../devices/sim-background.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { Resource } from '../../loop/disturbance.ts'
import { LOCAL } from '../../model/clock.ts'
import { DefaultMap } from '../../model/default-map.ts'
import type { Excuse } from '../../model/excuses.ts'
import type { AtReplica, FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { innerCheck, type Outcome } from '../invariant.ts'

/** More syncs than the quorum makes between two of its events, with slow ones counted several times. */
const QUORUM_SYNCS = 15
/** The number of pending requests to remember. A request whose connection broke never gets a response. */
const PENDING_MAX = 512
const FLUSHES_MAX = 32

/** When things last happened to one log. */
class LogTimes {
  /** Something changed that may complete a delayed operation. */
  changedUs = 0
  /** By producer id, the open transactions that have got a batch since the log was last truncated or loaded. */
  readonly open = new Map<number, { readonly producerEpoch: number; readonly sinceUs: number }>()
  /** The cleaner replaced segments. */
  cleanedUs = -1
  /** A snapshot of the metadata log has been loaded. */
  installedUs = -1
  /** The flushes since the log was last truncated or loaded. */
  flushes: { readonly endOffset: number; readonly atUs: number }[] = []
}

interface RequestTimes {
  readonly beganUs?: number
  doneUs?: number
  /** When one of its batches was last validated in a later slice than the request's first. */
  validatedUs?: number
  /** The disk's total time for reads at those two moments. */
  readonly readBeforeUs?: number
  readAfterUs?: number
}

class State {
  /**
   * When the broker began to handle each request and when its response was ready, by client, API and correlation id. Two
   * connections may share all three, and trace events do not say which is which, so such an entry has no start.
   */
  readonly pending = new Map<string, RequestTimes>()
  /** By directory. */
  readonly logs = new DefaultMap<string, LogTimes>(() => new LogTimes())
  imageUs = 0
}

/** A fact of the quorum has no partition. */
function changed({ logs }: State, fact: AtNode & { readonly partition?: string }, { nowUs }: Model): void {
  logs.of(fact.partition ?? METADATA_PARTITION).changedUs = nowUs
}

function shortened({ logs }: State, { replica }: AtReplica, { nowUs }: Model): void {
  Object.assign(logs.of(replica.name), { changedUs: nowUs, flushes: [] })
  logs.of(replica.name).open.clear()
}

export const answersComeWhenTheyCan = innerCheck<State>('L2 answers come when they can', {
  statement:
    'A delayed fetch or produce completes as soon as its condition holds. Neither waits for records or replicas longer than it allows.',
  source: 'Kafka’s DelayedOperationPurgatory',
  scope: 'process',
  initial: () => new State(),
  HighWatermarkMoved: changed,
  ReplicaRoleChanged: changed,
  LogStartMoved: changed,
  IsrAdopted: changed,
  QuorumRoleChanged: changed,
  VotePersisted: changed,
  MetadataCommitted: changed,
  SnapshotWritten: changed,
  SnapshotLoaded({ logs }, _, { nowUs }) {
    Object.assign(logs.of(METADATA_PARTITION), { changedUs: nowUs, installedUs: nowUs })
  },
  // A truncation at the log end removes only an epoch without records, so no `LogTruncated` follows. A fetch in that epoch then fails.
  StateEntered(state, fact, model) {
    if (fact.state === 'truncating') changed(state, fact, model)
  },
  LogTruncated: shortened,
  LogLoaded: shortened,
  LogBegunAnew: shortened,
  BatchAppended(state, fact, model) {
    const { baseOffset, isControl, isTransactional, producerId, producerEpoch } = fact.batch.header
    // Before the first batch of a new log, the flushes were those of a deleted topic with the same name.
    if (baseOffset === 0) shortened(state, fact, model)
    else changed(state, fact, model)
    const { open } = state.logs.of(fact.partition)
    if (isControl) open.delete(producerId)
    else if (isTransactional && open.get(producerId)?.producerEpoch !== producerEpoch)
      open.set(producerId, { producerEpoch, sinceUs: model.nowUs })
  },
  LogFlushed({ logs }, { partition, endOffset }, { nowUs }) {
    const log = logs.of(partition)
    log.changedUs = nowUs
    if (log.flushes.push({ endOffset, atUs: nowUs }) > FLUSHES_MAX) log.flushes.shift()
  },
  SegmentsCleaned({ logs }, { partition }, { nowUs }) {
    logs.of(partition).cleanedUs = nowUs
  },
  BatchValidated({ pending }, { clientId, correlationId }, { nowUs }) {
    const times = pending.get(`${clientId}/${apis.produce.key}/${correlationId}`)
    if (times !== undefined) times.validatedUs = nowUs
  },
  ImageApplied: (state, _, { nowUs }) => void Object.assign(state, { imageUs: nowUs }),
  // A broker that stops completes what still waits.
  BrokerStopping: ({ pending }) => pending.clear(),
  RequestStarted({ pending }, { node, api, clientId, correlationId }, model) {
    if ((api !== apis.fetch.key && api !== apis.produce.key) || !model.node(node).isServing) return
    if (pending.size >= PENDING_MAX) pending.delete(pending.keys().next().value!)
    const key = `${clientId}/${api}/${correlationId}`
    pending.set(key, pending.has(key) ? {} : { beganUs: model.nowUs, readBeforeUs: model.node(node).diskReadUs })
  },
  RequestAnswered({ pending }, { node, api, clientId, correlationId }, model) {
    if (api !== apis.fetch.key && api !== apis.produce.key) return
    const times = pending.get(`${clientId}/${api}/${correlationId}`)
    if (times === undefined) return
    times.doneUs = model.nowUs
    times.readAfterUs = model.node(node).diskReadUs
  },
  ProduceResponse: checkResponse,
  FetchResponse: checkResponse,
})

type Response = FactOf<'ProduceResponse' | 'FetchResponse'>

function checkResponse({ pending, logs, imageUs }: State, response: Response, model: Model): Outcome {
  const { api, clientId, correlationId } = response.request
  const key = `${clientId}/${api.key}/${correlationId}`
  const { beganUs, doneUs, validatedUs, readBeforeUs = 0, readAfterUs = 0 } = pending.get(key) ?? {}
  const node = model.node(response.node)
  if (beganUs === undefined) return undefined
  pending.delete(key)
  if (doneUs === undefined || doneUs - beganUs <= node.momentUs) return undefined
  const held = { node, beganUs, doneUs, validatedUs, logs, readsUs: readAfterUs - readBeforeUs }
  const wait =
    response.type === 'FetchResponse' ? waitOfFetch(held, response, model) : waitOfProduce(held, response, model)
  if (wait === true) return true
  const { partitions, completed } = wait
  const allowedMs = Math.max(wait.allowedMs, 0)
  const readyUs = Math.max(beganUs, imageUs, ...wait.readyUs)
  // The quorum handles one event at a time, and some of them wait for the disk.
  const syncsUs = partitions[0] === METADATA_PARTITION ? QUORUM_SYNCS * node.options.syncUs : 0
  let dueUs = Math.min(beganUs + allowedMs * 1000, completed === undefined ? Infinity : readyUs)
  let marginUs = node.momentUs + syncsUs
  if (doneUs <= dueUs + marginUs) return true
  const applied: Excuse[] = []
  for (const { excuse, untilUs = 0, forUs = 0 } of wait.allowances()) {
    if (untilUs > dueUs || forUs > 0) applied.push(excuse)
    dueUs = Math.max(dueUs, untilUs)
    marginUs += forUs
    if (doneUs > dueUs + marginUs) continue
    for (const each of applied) model.isExcused(each, true)
    return marginUs < Infinity || undefined
  }
  const where = partitions[0] === undefined ? {} : { partition: partitions[0] }
  const heldMs = Math.round((doneUs - beganUs) / 1000)
  const message =
    completed !== undefined && doneUs > readyUs + marginUs
      ? `${completed} completed after ${heldMs} ms, but could have completed ${Math.round((doneUs - readyUs) / 1000)} ms earlier, at the last change to ${partitions.join(', ')}`
      : `a ${api.name.toLowerCase()} that may wait for ${allowedMs} ms was held for ${heldMs} ms`
  return { message, ...where }
}

interface Held extends Pick<State, 'logs'> {
  readonly node: Node
  readonly beganUs: number
  readonly doneUs: number
  readonly validatedUs: number | undefined
  /** How long the disk was reading meanwhile. */
  readonly readsUs: number
}

/** An excuse lets a response wait until some time, or for some time more. */
interface Allowance {
  readonly excuse: Excuse
  readonly untilUs?: number
  readonly forUs?: number
}

function disturbances({ node, beganUs }: Held, needs: readonly Resource[], { clock }: Model): Allowance {
  const forUs = clock.setbackUs(node.id, needs) > beganUs ? Infinity : clock.stalledUs(node.id, beganUs, needs)
  return { excuse: 'a delay', forUs }
}

/** Returns how long a produce was allowed to wait, when each partition was ready, and what may excuse a later response. */
function waitOfProduce(held: Held, { request, body }: FactOf<'ProduceResponse'>, model: Model) {
  const { node, beganUs, validatedUs, logs } = held
  const { acks, timeoutMs, transactionalId, topicData } = request.body
  const results = body.responses.flatMap(({ partitionResponses }) => partitionResponses)
  const partitions = body.responses.flatMap(({ name, topicId, partitionResponses }) =>
    partitionResponses.map(({ index }) => `${name || model.topicNames.get(topicId)}-${index}`),
  )
  const sent = topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.flatMap(({ index, records }) => {
      if (records === null || records.length < BATCH_HEADER_BYTES) return []
      return { records, log: logs.of(`${name || model.topicNames.get(topicId)}-${index}`) }
    }),
  )
  const compressed = sent.filter(({ records }) => batchCompression(records, 0) !== 'none')
  const compressedBytes = compressed.reduce((sum, { records }) => sum + records.length, 0)
  const threadUs = compressedBytes >= node.setting('internal.produce.background.bytes') ? BACKGROUND_TASK_US_MAX : 0
  const readyUs = partitions.map((name, at) => {
    const { flushes, changedUs } = logs.of(name)
    // With acks=1, a batch waits only for the first flush that covers it.
    const awaited = acks === ACKS.leader && node.replicas.get(name)?.flushesFirst ? flushes : []
    const flushedUs = awaited.find(({ endOffset }) => endOffset > results[at]!.baseOffset)?.atUs
    return flushedUs ?? changedUs
  })
  // The timeout begins only after the batches have been decompressed, verified and flushed.
  const isDelayed = (name: string) =>
    node.replicas.get(name)?.recentConfigs.some(({ flushMessages }) => flushMessages === 1) !== false
  const allowedMs =
    transactionalId !== null || partitions.some(isDelayed)
      ? Infinity
      : Math.max(timeoutMs, 0) + Math.ceil(threadUs / 1000)
  const isAcknowledged = results.every((one) => one.errorCode === errorCode.NONE)
  const completed = isAcknowledged ? 'a produce whose records are acknowledged' : undefined
  function* allowances(): Generator<Allowance> {
    yield { excuse: '33 ms of a compressed Produce', untilUs: beganUs + threadUs }
    // The timeout begins after the last slice.
    const waitUs = isAcknowledged ? 0 : Math.max(timeoutMs, 0) * 1000
    if (validatedUs !== undefined) yield { excuse: 'a Produce in several slices', untilUs: validatedUs + waitUs }
    yield disturbances(held, LOCAL, model)
    // No event marks the end of a verification, and a retry that has passed it appends nothing.
    if (transactionalId !== null && sent.some(({ records, log }) => needsVerification(records, log, beganUs)))
      yield { excuse: 'a slow transactional Produce', forUs: Infinity }
  }
  return { partitions, allowedMs, readyUs, completed, allowances }
}

/** A leader asks the coordinator about a transactional batch, unless its transaction is already open in the log. */
function needsVerification(records: Uint8Array, { open }: LogTimes, beganUs: number): boolean {
  const { isTransactional, producerId, producerEpoch } = readBatchHeader(records, 0)
  const transaction = open.get(producerId)
  return isTransactional && !(transaction?.producerEpoch === producerEpoch && transaction.sinceUs < beganUs)
}

/** Like `waitOfProduce`. Returns true for the usual fetch that has found nothing in its time. */
function waitOfFetch(held: Held, response: FactOf<'FetchResponse'>, model: Model) {
  const { node, beganUs, doneUs, logs, readsUs } = held
  const completed = completedByCondition(response, node)
  const allowedMs = response.request.body.maxWaitMs
  if (completed === undefined && doneUs - beganUs <= allowedMs * 1000 + node.momentUs) return true
  const partitions = response.body.responses.flatMap(({ topic, topicId, partitions: results }) => {
    const name = topic || (model.topicNames.get(topicId) ?? METADATA_PARTITION.slice(0, -2))
    return results.map(({ partitionIndex }) => `${name}-${partitionIndex}`)
  })
  function* allowances(): Generator<Allowance> {
    // A fetch reads its session's partitions one after another, including those that the response leaves out.
    yield { excuse: 'a Fetch that waits for the disk', forUs: readsUs }
    // Only the quorum writes before it responds to a fetch.
    yield disturbances(held, partitions[0] === METADATA_PARTITION ? LOCAL : ['process', 'disk'], model)
    // A read begins again if the cleaner replaces its segment.
    yield {
      excuse: 'a Fetch during a cleaning',
      untilUs: Math.max(...partitions.map((name) => logs.of(name).cleanedUs)),
    }
    // The quorum's events wait while a follower replaces its log with a snapshot.
    if (partitions[0] === METADATA_PARTITION)
      yield { excuse: 'a Fetch while a snapshot is installed', untilUs: logs.of(METADATA_PARTITION).installedUs }
    if (response.isFromClient)
      yield { excuse: 'a slow Fetch that skips offsets', forUs: skippedBatches(response, model) * node.momentUs }
    // Nothing wakes a follower's fetch when the throttled rate has fallen.
    else if (partitions.some((name) => mayBeThrottled(node.replicas.get(name), response, model)))
      yield { excuse: 'a throttled Fetch', untilUs: beganUs + allowedMs * 1000 }
  }
  const readyUs = partitions.map((name) => logs.of(name).changedUs)
  return { partitions, allowedMs, readyUs, completed, allowances }
}

/** A leader does not throttle a follower that is in sync (KIP-73). */
function mayBeThrottled(replica: Replica | undefined, { request }: FactOf<'FetchResponse'>, model: Model): boolean {
  if (replica === undefined || replica.isMetadata) return false
  const { isr = [], adoptedUs = Infinity } = model.leaderships.of(replica) ?? {}
  if (isr.includes(request.client) && adoptedUs < request.atUs) return false
  return replica.recentConfigs.some(({ leaderThrottled }) => leaderThrottled !== '')
}

/** A consumer's fetch skips the batches that compaction has emptied, and each may take a read of its own. */
function skippedBatches({ node, request, body }: FactOf<'FetchResponse'>, model: Model): number {
  let skipped = 0
  for (const { topic, topicId, partitions } of body.responses) {
    const requested = request.body.topics.find((one) => one.topic === topic && one.topicId === topicId)?.partitions
    for (const { partitionIndex, records } of partitions) {
      const offset = requested?.find((one) => one.partition === partitionIndex)?.fetchOffset ?? Infinity
      const firstOffset = records === null || records.length < LOG_OVERHEAD ? -1 : batchBaseOffset(records, 0)
      if (firstOffset <= offset) continue
      const replica = model.node(node).replicas.get(`${topic || model.topicNames.get(topicId)}-${partitionIndex}`)
      // The batches may have been deleted while the response waited for its connection.
      if (replica === undefined || offset < replica.startOffset) skipped += firstOffset - offset
      else
        skipped += replica
          .batchesOnDisk(offset)
          .filter(({ header }) => header.recordCount === 0 && header.baseOffset < firstOffset).length
    }
  }
  return skipped
}

/** Describes a fetch that completed because of its condition. Returns undefined if it may have timed out. */
function completedByCondition(response: FactOf<'FetchResponse'>, node: Node): string | undefined {
  const { minBytes, maxBytes, topics } = response.request.body
  let bytes = 0
  for (const { topic, topicId, partitions } of response.body.responses) {
    const requested = topics.find((one) => one.topic === topic && one.topicId === topicId)?.partitions
    for (const { partitionIndex, errorCode: code, divergingEpoch, records } of partitions) {
      // A fetch is woken when the replica of a deleted topic is removed. It may time out before that, and see the deletion.
      if (code !== errorCode.NONE && node.isAboutToRemove(topicId, partitionIndex)) continue
      if (code !== errorCode.NONE) return 'a fetch that returns an error'
      if (divergingEpoch.endOffset >= 0) return 'a fetch with a diverging epoch'
      bytes += countedBytes(records, requested?.find((one) => one.partition === partitionIndex)?.partitionMaxBytes)
    }
  }
  return bytes > 0 && bytes >= Math.min(minBytes, maxBytes) ? 'a fetch with enough records available' : undefined
}

/**
 * As in Kafka, a partition counts towards `minBytes` only up to its limit, which a first batch may exceed. An incremental
 * fetch may not repeat the limit.
 */
function countedBytes(records: Uint8Array | null, limit = 1): number {
  if (records === null || records.length < LOG_OVERHEAD) return records?.length ?? 0
  return batchBytes(records, 0) === records.length ? Math.min(records.length, limit) : records.length
}
