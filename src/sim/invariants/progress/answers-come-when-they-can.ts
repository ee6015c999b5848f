/**
 * A response is late if its node was calm and idle for more than a moment after the response was due. The devices report when a node
 * works, so this check need not know what the work was.
 */

import { apis } from '../../../protocol/apis.ts'
import { ACKS, METADATA_PARTITION } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import {
  BATCH_HEADER_BYTES,
  batchBytes,
  batchProducerEpoch,
  batchProducerId,
  isSafeField,
  isTransactionalBatch,
  LOG_OVERHEAD,
} from '../../../protocol/record-batch.ts'
import type { Resource } from '../../loop/disturbance.ts'
import { LOCAL } from '../../model/clock.ts'
import { codesOf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { innerCheck, type Outcome } from '../invariant.ts'
import { Changes, changeListeners } from './changes.ts'

/** The number of pending requests to remember. A request whose connection broke never gets a response. */
const PENDING_MAX = 512

const delayedApis: ReadonlySet<number> = new Set([apis.fetch.key, apis.produce.key, apis.deleteRecords.key])
const unknownTopic = codesOf('UNKNOWN_TOPIC_ID', 'UNKNOWN_TOPIC_OR_PARTITION')
/** As in Kafka, a fetch waits for its other topics despite these errors. */
const endsNoWait = [...unknownTopic, errorCode.TOPIC_AUTHORIZATION_FAILED]
const failedRead = codesOf('CORRUPT_MESSAGE', 'KAFKA_STORAGE_ERROR')

type Response = FactOf<'ProduceResponse' | 'FetchResponse' | 'DeleteRecordsResponse'>

/** When the broker began to handle a request, and the end of its image then. */
interface Start {
  readonly beganUs: number
  readonly imageEnd: number
}

class State extends Changes {
  /**
   * The start of each request and when its response was ready, by client, API and correlation id. Two connections may share all
   * three, and trace events do not say which is which, so such an entry has no start.
   */
  readonly pending = new Map<string, { readonly start?: Start; doneUs?: number }>()
}

export const answersComeWhenTheyCan = innerCheck<State>('L2 answers come when they can', {
  statement:
    'A delayed fetch or produce completes as soon as its condition holds, and a deletion as soon as it fails. None waits longer than it allows.',
  source: 'Kafka’s DelayedOperationPurgatory',
  scope: 'process',
  initial: () => new State(),
  ...changeListeners,
  RequestStarted({ pending }, { node, api, clientId, correlationId }, model) {
    if (!delayedApis.has(api) || !model.node(node).isServing) return
    if (pending.size >= PENDING_MAX) pending.delete(pending.keys().next().value!)
    const key = `${clientId}/${api}/${correlationId}`
    pending.set(key, pending.has(key) ? {} : { start: { beganUs: model.nowUs, imageEnd: model.node(node).imageEnd } })
  },
  RequestAnswered({ pending }, { api, clientId, correlationId }, { nowUs }) {
    if (!delayedApis.has(api)) return
    const times = pending.get(`${clientId}/${api}/${correlationId}`)
    if (times !== undefined) times.doneUs = nowUs
  },
  ProduceResponse: (state, response, model) => checkResponse(state, response, model, waitOfProduce),
  FetchResponse: (state, response, model) => checkResponse(state, response, model, waitOfFetch),
  DeleteRecordsResponse: (state, response, model) => checkResponse(state, response, model, waitOfDeletion),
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
  /** The logs whose syncs it may wait for. Default: all. */
  readonly logs?: readonly string[]
  /** Whether it may also have waited for a transaction coordinator. */
  readonly needsVerification?: boolean
  /** Whether it has completed only because a read failed. A fetch reads nothing while it waits, so it may have noticed that late. */
  readonly isByFailedRead?: boolean
}

function checkResponse<Of extends Response>(
  state: State,
  response: Of,
  model: Model,
  waitOf: (changes: Changes, response: Of, start: Start, model: Model) => Wait,
): Outcome {
  const { api, clientId, correlationId } = response.request
  const key = `${clientId}/${api.key}/${correlationId}`
  const { start, doneUs } = state.pending.get(key) ?? {}
  const node = model.node(response.node)
  if (start === undefined) return undefined
  const { beganUs } = start
  state.pending.delete(key)
  if (doneUs === undefined || doneUs - beganUs <= node.momentUs) return undefined
  const { partitions, allowedMs, completed, needs, logs, ...wait } = waitOf(state, response, start, model)
  const isLate = (sinceUs: number, allowedUs: number): boolean => {
    const limitUs = allowedUs + node.momentUs
    if (doneUs - sinceUs <= limitUs || !model.calm.hasLasted({ machines: [node.id], needs }, beganUs)) return false
    const lateUs = model.clock.idleUs(node.id, sinceUs, doneUs, logs) - limitUs
    if (model.isExcused('work in progress', lateUs <= 0)) return false
    if (!wait.needsVerification) return true
    if (model.isExcused('a slow transactional Produce', lateUs <= verificationUs(node))) return false
    return model.calm.hasLasted({ machines: model.nodes.map(({ id }) => id) }, beganUs)
  }
  const where = partitions[0] === undefined ? {} : { partition: partitions[0] }
  const heldMs = Math.round((doneUs - beganUs) / 1000)
  const readyUs = Math.max(beganUs, state.imageUs, ...wait.readyUs)
  const isExcused = (): boolean =>
    isThrottled(response, partitions, model) ||
    model.isExcused('a read that fails after the wait', wait.isByFailedRead === true)
  if (completed !== undefined && isLate(readyUs, 0) && !isExcused()) {
    const earlier = `${Math.round((doneUs - readyUs) / 1000)} ms earlier, at the last change to ${partitions.join(', ')}`
    return { message: `${completed} completed after ${heldMs} ms, but could have completed ${earlier}`, ...where }
  }
  if (!isLate(beganUs, allowedMs * 1000)) return true
  const name = api === apis.deleteRecords ? 'deletion' : api.name.toLowerCase()
  return { message: `a ${name} that may wait for ${allowedMs} ms was held for ${heldMs} ms`, ...where }
}

/** The retries while the previous transaction completes, and one request. */
function verificationUs(node: Node): number {
  const retriesMs =
    node.setting('add.partitions.to.txn.retry.backoff.max.ms') + node.setting('add.partitions.to.txn.retry.backoff.ms')
  return retriesMs * 1000 + node.requestTimeoutUs
}

/** The timeout begins after a flush, but the node works for as long as that takes. */
function waitOfProduce(
  { logs }: Changes,
  { node, request, body }: FactOf<'ProduceResponse'>,
  { beganUs }: Start,
  model: Model,
): Wait {
  const { replicas } = model.node(node)
  const { acks, timeoutMs, topicData } = request.body
  const results = body.responses.flatMap(({ partitionResponses }) => partitionResponses)
  const partitions = body.responses.flatMap(({ name, topicId, partitionResponses }) =>
    partitionResponses.map(({ index }) => `${name || model.topicNames.get(topicId)}-${index}`),
  )
  const readyUs = partitions.map((name, at) => {
    const { flushes, changedUs } = logs.of(name)
    const { errorCode: code, baseOffset } = results[at]!
    // With acks=1, a batch waits only for the first flush that covers it.
    const awaited = acks === ACKS.leader && code === errorCode.NONE && replicas.get(name)?.flushesFirst ? flushes : []
    return awaited.find(({ endOffset }) => endOffset > baseOffset)?.atUs ?? changedUs
  })
  // A leader asks the coordinator about a transactional batch, unless its transaction is already open in the log.
  const needsVerification = topicData.some(({ name, topicId, partitionData }) =>
    partitionData.some(({ index, records }) => {
      if (records === null || records.length < BATCH_HEADER_BYTES) return false
      if (!isTransactionalBatch(records, 0) || !isSafeField(records, 0, 'producerId')) return false
      const open = logs.of(`${name || model.topicNames.get(topicId)}-${index}`).open.get(batchProducerId(records, 0))
      return open?.producerEpoch !== batchProducerEpoch(records, 0) || open.sinceUs >= beganUs
    }),
  )
  const codes = results.map((one) => one.errorCode)
  const outcome = codes.every((code) => code === errorCode.NONE) ? 'whose records are acknowledged' : 'that has failed'
  const completed = codes.includes(errorCode.REQUEST_TIMED_OUT) ? undefined : `a produce ${outcome}`
  const allowedMs = Math.max(timeoutMs, 0)
  return { partitions, allowedMs, completed, readyUs, needs: LOCAL, logs: partitions, needsVerification }
}

/** A successful deletion depends on the fetches of followers, and `deletions-wait.ts` judges that. */
function waitOfDeletion({ logs }: Changes, { request, body }: FactOf<'DeleteRecordsResponse'>): Wait {
  const results = body.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, errorCode: code }) => ({ name: `${name}-${partitionIndex}`, code })),
  )
  const hasFailed = results.every(({ code }) => code !== errorCode.NONE && code !== errorCode.REQUEST_TIMED_OUT)
  return {
    partitions: results.map(({ name }) => name),
    allowedMs: Math.max(request.body.timeoutMs, 0),
    completed: hasFailed ? 'a deletion that has failed' : undefined,
    readyUs: results.map(({ name }) => logs.of(name).changedUs),
    needs: LOCAL,
  }
}

function waitOfFetch({ logs }: Changes, response: FactOf<'FetchResponse'>, start: Start, model: Model): Wait {
  const results = response.body.responses.flatMap(({ topic, topicId, partitions }) => {
    const name = topic || (model.topicNames.get(topicId) ?? METADATA_PARTITION.slice(0, -2))
    return partitions.map(({ partitionIndex, errorCode: code }) => ({
      name: `${name}-${partitionIndex}`,
      topic,
      topicId,
      code,
    }))
  })
  // As in Kafka, a topic that is unknown from the start does not end the wait for the other topics.
  const hasLostTopic = results.some(({ name, topic, topicId, code }) => {
    const { removal } = logs.of(name)
    if (!unknownTopic.includes(code) || removal === undefined || removal.atUs <= start.beganUs) return false
    return (
      (topic !== '' || topicId === removal.topicId) &&
      model.metadataHistory.at(start.imageEnd).topics.has(removal.topicId)
    )
  })
  const partitions = results.map(({ name }) => name)
  const completed = hasLostTopic ? 'a fetch whose topic was deleted' : completedByCondition(response)
  const isByFailedRead = completed === undefined && results.some(({ code }) => failedRead.includes(code))
  return {
    partitions,
    allowedMs: Math.max(response.request.body.maxWaitMs, 0),
    completed: isByFailedRead ? 'a fetch whose read failed' : completed,
    isByFailedRead,
    readyUs: partitions.map((name) => logs.of(name).changedUs),
    // Only the quorum writes before it responds to a fetch.
    needs: partitions[0] === METADATA_PARTITION ? LOCAL : ['process', 'disk'],
    logs: partitions,
  }
}

/** Nothing wakes a follower's fetch when the throttled rate has fallen. A leader does not throttle one that is in sync (KIP-73). */
function isThrottled({ node, request, isFromClient }: Response, partitions: readonly string[], model: Model): boolean {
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
      if (endsNoWait.includes(code) || failedRead.includes(code)) continue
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
