/**
 * Produce (key 0), versions 3 to 13: appends batches as the leader, and responds when they are acknowledged.
 *
 * With acks=0 there is no response, and an error closes the connection. With acks=1 the batch must be in the leader's
 * log. With acks=all it must be in the logs of all in-sync replicas, and nothing is appended unless there are
 * `min.insync.replicas` of them. Appending and waiting are in `../produce`. A duplicate batch of an idempotent producer
 * gets its original offsets.
 *
 * The first batch of a transaction waits for its coordinator, which confirms that the partition is in the transaction or,
 * from version 12, adds it. From version 11, a failed check is TRANSACTION_ABORTABLE instead of INVALID_TXN_STATE (KIP-890).
 *
 * Versions below 7 do not accept zstd (KIP-110). From version 10, a broker that is not the leader names the leader
 * (KIP-951). Clients cannot write to internal topics; Kafka makes an exception for the client id `__admin_client`.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ProduceRequest, ProduceResponseInput } from '../../protocol/messages/00-produce.ts'
import {
  type AppendTo,
  appendedIn,
  appendRequest,
  type ProduceServices,
  refuseRequest,
  type TopicResult,
} from '../produce/append-request.ts'
import { type Decompression, decompressInBackground, isWorthAThread } from '../produce/background-decompression.ts'
import { ProduceOperation } from '../produce/produce-operation.ts'
import { hasTransactionalBatch, requestProblem } from '../produce/produce-validation.ts'
import { RequestAppends } from '../produce/request-appends.ts'
import {
  ADDS_PARTITION_SINCE,
  appendVerified,
  transactionalBatches,
  type VerifiedPartitions,
} from '../produce/transactional-batches.ts'
import type { VerificationMode } from '../transactions/verification/verifier.ts'
import { LeaderHints } from './leader-hints.ts'
import type { Denial } from './needs.ts'
import type { RequestContext } from './request-context.ts'
import { type Answer, handler, type Services } from './services.ts'

/** The first version whose response names the current leader. */
const HINTS_SINCE = 10

/** The first version whose producers understand TRANSACTION_ABORTABLE. */
const ABORTABLE_SINCE = 11

/** A request that is being handled. */
interface Call {
  readonly services: Services
  /** Where the batches are appended, as far as this producer may write. */
  readonly target: ProduceServices
  readonly context: RequestContext
  readonly request: ProduceRequest
  readonly answer: Answer<ProduceResponseInput>
}

const needs = {
  required: [{ permission: 'TransactionalId:Write', when: hasTransactionalBatch, condition: 'in a transaction' }],
  perResource: ['Topic:Write'],
  denied: ({ errorCode: code }: Denial, request: ProduceRequest) => {
    if (request.acks === 0) return 'close'
    const responses = refuseRequest(request, code).map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitionResponses: partitions.map(({ index }) => ({ index, errorCode: code, baseOffset: -1 })),
    }))
    return { responses }
  },
} as const

export const handleProduce = handler(apis.produce, needs, (services, context, request, answer) => {
  const { world, image, partitions } = services
  const target = { world, image, partitions, mayWrite: (topic: string) => context.access.allows('Topic:Write', topic) }
  const call = { services, target, context, request, answer }
  const refusal = requestProblem(request)
  if (refusal !== undefined) refuse(call, refusal)
  else if (context.decompression !== undefined) appendAfter(call, context.decompression)
  else if (isWorthAThread(request, services.settings, world.background)) decompressAndAppend(call)
  else append(call)
})

function decompressAndAppend(call: Call): void {
  const { services, target, context, request } = call
  const started = decompressInBackground(target, {
    apiVersion: context.apiVersion,
    request,
    observer: services.observer,
  })
  if (started === undefined) append(call)
  else appendAfter(call, started)
}

/** The connection's later requests wait while other threads decompress, so that batches keep their order. */
function appendAfter({ services, target, context, request, answer }: Call, decompression: Decompression): void {
  const call = { services, target: { findings: decompression.findings, ...target }, context, request, answer }
  if (decompression.isDone) return append(call)
  context.pipeline?.pausePipeline()
  decompression.onDone = () => {
    append(call)
    context.pipeline?.resumePipeline()
  }
  context.whenGone?.(() => {
    decompression.onDone = undefined
  })
}

function append(call: Call): void {
  const { request } = call
  if (request.transactionalId !== null) verifyAndAppend(call, request.transactionalId)
  else appendAll(call)
}

/** If that takes more than this event, the connection's later requests wait, so that batches keep their order. */
function appendAll(call: Call, verified?: VerifiedPartitions): void {
  const { services, target, context, request } = call
  const { apiVersion, pipeline } = context
  const appends = new RequestAppends(target, {
    acks: request.acks,
    sender: context.connection ?? context,
    request: context,
    observer: services.observer,
  })
  const appendTo: AppendTo =
    verified === undefined
      ? (partition, records) => appends.add(partition, records)
      : appendVerified(appends, apiVersion, verified)
  const topics = appends.complete(appendRequest(target, apiVersion, request, appendTo), (later) => {
    acknowledge(call, later)
    pipeline?.resumePipeline()
  })
  if (topics !== undefined) return acknowledge(call, topics)
  pipeline?.pausePipeline()
  context.whenGone?.(() => appends.abandon())
  services.partitions.completeWaiting()
}

function refuse({ services, context, request, answer }: Call, code: ErrorCode): void {
  answer(request.acks === 0 ? 'close' : respond(services, context, refuseRequest(request, code)))
}

/** The connection's later requests wait until this one has appended, so that batches keep their order. */
function verifyAndAppend(call: Call, transactionalId: string): void {
  const { services, target, context, request } = call
  const { apiVersion, pipeline } = context
  const appends = transactionalBatches(target, apiVersion, request)
  if (appends.length === 0) return appendAll(call)
  const { producerId, producerEpoch } = appends[0]!
  if (appends.some((other) => other.producerId !== producerId || other.producerEpoch !== producerEpoch)) {
    return refuse(call, errorCode.INVALID_PRODUCER_ID_MAPPING)
  }
  let isAbandoned = false
  context.whenGone?.(() => {
    isAbandoned = true
  })
  pipeline?.pausePipeline()
  const producer = { transactionalId, producerId, producerEpoch }
  const mode = modeOf(apiVersion)
  services.verifier.verify({ producer, mode, appends, retriesConcurrent: mode === 'add' }, (results) => {
    // The producer retries on another connection, and this copy could only arrive out of order.
    if (isAbandoned) return
    const verified = new Map(appends.map(({ partition }, at) => [partition, results[at]!]))
    appendAll(call, verified)
    pipeline?.resumePipeline()
  })
}

function modeOf(apiVersion: number): VerificationMode {
  if (apiVersion >= ADDS_PARTITION_SINCE) return 'add'
  return apiVersion >= ABORTABLE_SINCE ? 'verify-abortable' : 'verify'
}

/** Responds when the appended batches are acknowledged. */
function acknowledge({ services, context, request, answer }: Call, topics: readonly TopicResult[]): void {
  const { partitions } = services
  partitions.completeWaiting()
  const { acks, timeoutMs } = request
  if (acks === 0) return answer(topics.some(hasFailed) ? 'close' : 'none')
  const flushTimeoutMs = services.settings.value('internal.request.timeout.ms')
  const options = { produces: partitions.produces, acks, timeoutMs, flushTimeoutMs }
  const operation = new ProduceOperation(options, appendedIn(topics), () => answer(respond(services, context, topics)))
  operation.start()
  context.whenGone?.(() => operation.abandon())
}

function hasFailed({ partitions }: TopicResult): boolean {
  return partitions.some((result) => result.errorCode !== errorCode.NONE)
}

function respond(services: Services, context: RequestContext, topics: readonly TopicResult[]): ProduceResponseInput {
  const hints = new LeaderHints(services, context)
  const responses = topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitionResponses: partitions.map((result) => {
      const code = result.appended?.errorCode ?? result.errorCode
      const hasOffsets = code === errorCode.NONE || result.appended === undefined
      const isElsewhere = context.apiVersion >= HINTS_SINCE && code === errorCode.NOT_LEADER_OR_FOLLOWER
      const topic = isElsewhere ? (name === '' ? services.image.topicById(topicId)?.name : name) : undefined
      return {
        index: result.index,
        errorCode: code,
        baseOffset: hasOffsets ? result.baseOffset : -1,
        logAppendTimeMs: hasOffsets ? result.logAppendTimeMs : -1,
        logStartOffset: hasOffsets ? result.logStartOffset : -1,
        recordErrors: result.recordErrors ?? [],
        errorMessage: result.errorMessage ?? null,
        ...(topic === undefined ? {} : { currentLeader: hints.of(topic, result.index) }),
      }
    }),
  }))
  const { endpoints } = hints
  return { responses, ...(endpoints.length === 0 ? {} : { nodeEndpoints: endpoints }) }
}
