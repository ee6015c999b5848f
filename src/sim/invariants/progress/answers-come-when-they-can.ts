/**
 * A response is late if its node was calm and idle for more than a moment after the response was due. The devices report when a node
 * works, so this check need not know what the work was.
 */

import { apis } from '../../../protocol/apis.ts'
import { ACKS, METADATA_PARTITION } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { batchBytes, LOG_OVERHEAD } from '../../../protocol/record-batch.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { Resource } from '../../loop/disturbance.ts'
import { LOCAL } from '../../model/clock.ts'
import { DefaultMap } from '../../model/default-map.ts'
import { codesOf } from '../../model/error-codes.ts'
import type { AtReplica, FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { innerCheck, type Outcome } from '../invariant.ts'

/** The number of pending requests to remember. A request whose connection broke never gets a response. */
const PENDING_MAX = 512
const FLUSHES_MAX = 32

/** As in Kafka, a topic that is unknown or denied does not end the wait for the other topics. */
const errorsOfTopics = codesOf('UNKNOWN_TOPIC_ID', 'UNKNOWN_TOPIC_OR_PARTITION', 'TOPIC_AUTHORIZATION_FAILED')

/** When things last happened to one log. */
class LogTimes {
  /** Something changed that may complete a delayed operation. */
  changedUs = 0
  /** The flushes since the log was last truncated or loaded. */
  flushes: { readonly endOffset: number; readonly atUs: number }[] = []
}

class State {
  /**
   * When the broker began to handle each request and when its response was ready, by client, API and correlation id. Two
   * connections may share all three, and trace events do not say which is which, so such an entry has no start.
   */
  readonly pending = new Map<string, { readonly beganUs?: number; doneUs?: number }>()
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
  SegmentsCleaned: changed,
  QuorumRoleChanged: changed,
  VotePersisted: changed,
  MetadataCommitted: changed,
  SnapshotWritten: changed,
  SnapshotLoaded: changed,
  // A truncation at the log end removes only an epoch without records, so no `LogTruncated` follows. A fetch in that epoch then fails.
  StateEntered(state, fact, model) {
    if (fact.state === 'truncating') changed(state, fact, model)
  },
  LogTruncated: shortened,
  LogLoaded: shortened,
  LogBegunAnew: shortened,
  // Before the first batch of a new log, the flushes were those of a deleted topic with the same name.
  BatchAppended: (state, fact, model) => (fact.batch.header.baseOffset === 0 ? shortened : changed)(state, fact, model),
  LogFlushed({ logs }, { partition, endOffset }, { nowUs }) {
    const log = logs.of(partition)
    log.changedUs = nowUs
    if (log.flushes.push({ endOffset, atUs: nowUs }) > FLUSHES_MAX) log.flushes.shift()
  },
  ImageApplied: (state, _, { nowUs }) => void Object.assign(state, { imageUs: nowUs }),
  RequestStarted({ pending }, { node, api, clientId, correlationId }, model) {
    if ((api !== apis.fetch.key && api !== apis.produce.key) || !model.node(node).isServing) return
    if (pending.size >= PENDING_MAX) pending.delete(pending.keys().next().value!)
    const key = `${clientId}/${api}/${correlationId}`
    pending.set(key, pending.has(key) ? {} : { beganUs: model.nowUs })
  },
  RequestAnswered({ pending }, { api, clientId, correlationId }, { nowUs }) {
    if (api !== apis.fetch.key && api !== apis.produce.key) return
    const times = pending.get(`${clientId}/${api}/${correlationId}`)
    if (times !== undefined) times.doneUs = nowUs
  },
  ProduceResponse: checkResponse,
  FetchResponse: checkResponse,
})

/** What a request has waited for. */
interface Wait {
  readonly partitions: readonly string[]
  readonly allowedMs: number
  /** Describes a request that completed because of its condition. Undefined if it may have timed out. */
  readonly completed: string | undefined
  /** For each partition, since when that condition may have held. */
  readonly readyUs: readonly number[]
  readonly needs: readonly Resource[]
}

function checkResponse(state: State, response: FactOf<'ProduceResponse' | 'FetchResponse'>, model: Model): Outcome {
  const { api, clientId, correlationId } = response.request
  const key = `${clientId}/${api.key}/${correlationId}`
  const { beganUs, doneUs } = state.pending.get(key) ?? {}
  const { id, momentUs } = model.node(response.node)
  if (beganUs === undefined) return undefined
  state.pending.delete(key)
  if (doneUs === undefined || doneUs - beganUs <= momentUs) return undefined
  // A transactional batch may also wait for its coordinator.
  if (response.type === 'ProduceResponse' && response.request.body.transactionalId) return undefined
  const { partitions, allowedMs, completed, needs, ...wait } =
    response.type === 'FetchResponse' ? waitOfFetch(state, response, model) : waitOfProduce(state, response, model)
  const isLate = (sinceUs: number, allowedUs: number): boolean =>
    doneUs - sinceUs > allowedUs + momentUs &&
    model.calm.hasLasted({ machines: [id], needs }, beganUs) &&
    !model.isExcused('work in progress', model.clock.idleUs(id, sinceUs, doneUs) <= allowedUs + momentUs)
  const where = partitions[0] === undefined ? {} : { partition: partitions[0] }
  const heldMs = Math.round((doneUs - beganUs) / 1000)
  const readyUs = Math.max(beganUs, state.imageUs, ...wait.readyUs)
  if (completed !== undefined && isLate(readyUs, 0) && !isThrottled(response, partitions, model)) {
    const earlier = `${Math.round((doneUs - readyUs) / 1000)} ms earlier, at the last change to ${partitions.join(', ')}`
    return { message: `${completed} completed after ${heldMs} ms, but could have completed ${earlier}`, ...where }
  }
  if (!isLate(beganUs, allowedMs * 1000)) return true
  return {
    message: `a ${api.name.toLowerCase()} that may wait for ${allowedMs} ms was held for ${heldMs} ms`,
    ...where,
  }
}

function waitOfProduce({ logs }: State, { node, request, body }: FactOf<'ProduceResponse'>, model: Model): Wait {
  const { replicas } = model.node(node)
  const { acks, timeoutMs } = request.body
  const results = body.responses.flatMap(({ partitionResponses }) => partitionResponses)
  const partitions = body.responses.flatMap(({ name, topicId, partitionResponses }) =>
    partitionResponses.map(({ index }) => `${name || model.topicNames.get(topicId)}-${index}`),
  )
  const readyUs = partitions.map((name, at) => {
    const { flushes, changedUs } = logs.of(name)
    // With acks=1, a batch waits only for the first flush that covers it.
    const awaited = acks === ACKS.leader && replicas.get(name)?.flushesFirst ? flushes : []
    return awaited.find(({ endOffset }) => endOffset > results[at]!.baseOffset)?.atUs ?? changedUs
  })
  // The wait for a flush has the timeout of the node.
  const awaitsFlush = (name: string) =>
    replicas.get(name)?.recentConfigs.some(({ flushMessages }) => flushMessages === 1) !== false
  const allowedMs = partitions.some(awaitsFlush) ? Infinity : Math.max(timeoutMs, 0)
  const isAcknowledged = results.every((one) => one.errorCode === errorCode.NONE)
  const completed = isAcknowledged ? 'a produce whose records are acknowledged' : undefined
  return { partitions, allowedMs, completed, readyUs, needs: LOCAL }
}

function waitOfFetch({ logs }: State, response: FactOf<'FetchResponse'>, model: Model): Wait {
  const partitions = response.body.responses.flatMap(({ topic, topicId, partitions: results }) => {
    const name = topic || (model.topicNames.get(topicId) ?? METADATA_PARTITION.slice(0, -2))
    return results.map(({ partitionIndex }) => `${name}-${partitionIndex}`)
  })
  return {
    partitions,
    allowedMs: Math.max(response.request.body.maxWaitMs, 0),
    completed: completedByCondition(response),
    readyUs: partitions.map((name) => logs.of(name).changedUs),
    // Only the quorum writes before it responds to a fetch.
    needs: partitions[0] === METADATA_PARTITION ? LOCAL : ['process', 'disk'],
  }
}

/** Nothing wakes a follower's fetch when the throttled rate has fallen. A leader does not throttle one that is in sync (KIP-73). */
function isThrottled(
  { node, request, isFromClient }: FactOf<'ProduceResponse' | 'FetchResponse'>,
  partitions: readonly string[],
  model: Model,
): boolean {
  const mayBeThrottled = (replica: Replica | undefined): boolean => {
    if (replica === undefined || replica.isMetadata) return false
    const { isr = [], adoptedUs = Infinity } = model.leaderships.of(replica) ?? {}
    if (isr.includes(request.client) && adoptedUs < request.atUs) return false
    return replica.recentConfigs.some(({ leaderThrottled }) => leaderThrottled !== '')
  }
  const { replicas } = model.node(node)
  return model.isExcused(
    'a throttled Fetch',
    !isFromClient && partitions.some((name) => mayBeThrottled(replicas.get(name))),
  )
}

function completedByCondition({ request, body }: FactOf<'FetchResponse'>): string | undefined {
  const { minBytes, maxBytes, topics } = request.body
  let bytes = 0
  for (const { topic, topicId, partitions } of body.responses) {
    const requested = topics.find((one) => one.topic === topic && one.topicId === topicId)?.partitions
    for (const { partitionIndex, errorCode: code, divergingEpoch, records } of partitions) {
      if (errorsOfTopics.includes(code)) continue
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
