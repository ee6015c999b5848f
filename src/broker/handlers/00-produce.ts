/**
 * Produce (key 0), versions 3 to 13: appends batches as the leader, and responds when they are acknowledged.
 *
 * With acks=0 there is no response, and an error closes the connection. With acks=1 the batch must be in the leader's
 * log. With acks=all it must be in the logs of all in-sync replicas, and nothing is appended unless there are
 * `min.insync.replicas` of them. The waiting is in `produce-operation.ts`. A duplicate batch of an idempotent producer
 * gets its original offsets.
 *
 * Versions below 7 do not accept zstd (KIP-110). From version 10, a broker that is not the leader names the leader
 * (KIP-951). Clients cannot write to internal topics; Kafka makes an exception for the client id `__admin_client`. Not
 * supported: transactions (refused), quotas.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ProduceRequest, ProduceResponseInput } from '../../protocol/messages/00-produce.ts'
import { batchBytes } from '../../protocol/record-batch.ts'
import { assert } from '../../world/assert.ts'
import { isInternalTopic } from '../controller/topic-name.ts'
import type { AppendResult } from '../log/log-appender.ts'
import { ACKS_ALL, type Partition } from '../replication/partition.ts'
import { LeaderHints } from './leader-hints.ts'
import { type Appended, ProduceOperation } from './produce-operation.ts'
import {
  formProblem,
  type ProduceProblem,
  produceProblem,
  type RecordError,
  requestProblem,
  withTopicCompression,
} from './produce-validation.ts'
import { handler, type RequestContext, type Services } from './services.ts'

/** The first version whose response names the current leader. */
const HINTS_SINCE = 10

/** The outcome for one partition of a request. */
interface PartitionResult {
  readonly index: number
  /** Absent if nothing was appended. */
  readonly appended?: Appended
  /** Why nothing was appended. */
  readonly errorCode: ErrorCode
  readonly errorMessage?: string | null
  readonly recordErrors?: readonly RecordError[]
  /** The log start offset to report, or −1 if the records did not get as far as the log. */
  readonly logStartOffset: number
  readonly baseOffset: number
  readonly logAppendTimeMs: number
}

interface TopicResult {
  readonly name: string
  readonly topicId: ProduceRequest['topicData'][number]['topicId']
  readonly partitions: readonly PartitionResult[]
}

export const handleProduce = handler(apis.produce, (services, context, request, answer) => {
  const { apiVersion, whenGone } = context
  const refusal = requestProblem(request)
  if (refusal !== undefined)
    return answer(request.acks === 0 ? 'close' : refuseAll(services, context, request, refusal))
  const { partitions } = services
  const topics = mergedTopics(request).map((topic) => produceToTopic(services, apiVersion, request, topic))
  partitions.completeWaiting()
  const { acks, timeoutMs } = request
  if (acks === 0) return answer(topics.some(hasFailed) ? 'close' : 'none')
  const options = { produces: partitions.produces, acks, timeoutMs }
  const operation = new ProduceOperation(options, appendedIn(topics), () => answer(respond(services, context, topics)))
  operation.start()
  whenGone?.(() => operation.abandon())
})

function hasFailed({ partitions }: TopicResult): boolean {
  return partitions.some((result) => result.errorCode !== errorCode.NONE)
}

function appendedIn(topics: readonly TopicResult[]): readonly Appended[] {
  const all: Appended[] = []
  for (const { partitions } of topics) {
    for (const { appended } of partitions) if (appended !== undefined) all.push(appended)
  }
  return all
}

type AskedTopic = ProduceRequest['topicData'][number]

/** A topic of a request, with the records for each of its partitions. */
interface TopicRecords extends Pick<AskedTopic, 'name' | 'topicId'> {
  readonly partitionData: readonly PartitionRecords[]
}

interface PartitionRecords {
  readonly index: number
  readonly records: Uint8Array | null
  /** Earlier entries for the same partition in the same request. */
  readonly earlier?: readonly (Uint8Array | null)[]
}

/** Merges repeated topics and partitions. */
function mergedTopics({ topicData }: ProduceRequest): readonly TopicRecords[] {
  // A fast path for the common request with a single batch.
  if (topicData.length === 1 && topicData[0]!.partitionData.length === 1) return topicData
  const topics = new Map<string, Pick<AskedTopic, 'name' | 'topicId'> & { sent: Map<number, (Uint8Array | null)[]> }>()
  for (const { name, topicId, partitionData } of topicData) {
    if (partitionData.length === 0) continue
    const key = `${name}/${topicId}`
    const topic = topics.get(key) ?? { name, topicId, sent: new Map() }
    topics.set(key, topic)
    for (const { index, records } of partitionData) {
      const known = topic.sent.get(index)
      if (known === undefined) topic.sent.set(index, [records])
      else known.push(records)
    }
  }
  return [...topics.values()].map(({ name, topicId, sent }) => {
    const partitionData = [...sent].map(([index, all]) => {
      const records = all.at(-1) ?? null
      return all.length === 1 ? { index, records } : { index, records, earlier: all.slice(0, -1) }
    })
    return { name, topicId, partitionData }
  })
}

function produceToTopic(
  services: Services,
  apiVersion: number,
  request: ProduceRequest,
  topic: TopicRecords,
): TopicResult {
  const byId = apiVersion >= 13
  const name = byId ? services.image.topicById(topic.topicId)?.name : topic.name
  const partitions = topic.partitionData.map((sent) => {
    const { index } = sent
    const partition = name === undefined ? errorCode.UNKNOWN_TOPIC_ID : services.partitions.led(name, index)
    if (partition === errorCode.UNKNOWN_TOPIC_ID || partition === errorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      return failure(index, partition)
    }
    const appendRecords = (records: Uint8Array | null): PartitionResult => {
      const { acks } = request
      if (acks !== 0 && acks !== 1 && acks !== ACKS_ALL) return failure(index, errorCode.INVALID_REQUIRED_ACKS)
      if (name !== undefined && isInternalTopic(name)) return failure(index, errorCode.INVALID_TOPIC_EXCEPTION)
      if (typeof partition === 'number') return failure(index, partition)
      return append(services, request, partition, records)
    }
    return appendLastValid(apiVersion, sent, appendRecords)
  })
  return { name: topic.name, topicId: topic.topicId, partitions }
}

/**
 * Appends the last valid batch for the partition. If another entry for it is invalid, that error is reported even so,
 * as in Kafka.
 */
function appendLastValid(
  apiVersion: number,
  { index, records, earlier }: PartitionRecords,
  appendRecords: (records: Uint8Array | null) => PartitionResult,
): PartitionResult {
  let invalid: ProduceProblem | undefined
  let result: PartitionResult | undefined
  for (const sent of earlier === undefined ? [records] : [...earlier, records].reverse()) {
    const wrong = formProblem(apiVersion, sent)
    invalid ??= wrong
    if (wrong === undefined) result ??= appendRecords(sent)
  }
  if (invalid !== undefined) return failure(index, invalid.errorCode, invalid.message)
  assert(result !== undefined, 'a valid batch has an append result')
  return result
}

function append(
  services: Services,
  request: ProduceRequest,
  partition: Partition,
  sent: Uint8Array | null,
): PartitionResult {
  const refused = partition.appendProblem(request.acks)
  if (refused !== undefined) return failureOf(partition, refused)
  const problem = produceProblem(services.world, partition.log.config, request, sent)
  if (problem !== undefined || sent === null) {
    return failureOf(partition, problem?.errorCode ?? errorCode.INVALID_RECORD, problem?.message, problem?.recordErrors)
  }
  // Trailing bytes that are too short to be another batch are dropped.
  const size = batchBytes(sent, 0)
  const records = sent.length === size ? sent : sent.subarray(0, size)
  const batch = withTopicCompression(services.world, partition.log.config, records)
  if (!(batch instanceof Uint8Array)) return failureOf(partition, batch.errorCode, batch.message)
  return outcome(partition, partition.appendAsLeader(batch))
}

function outcome(partition: Partition, result: AppendResult): PartitionResult {
  const { index, leaderEpoch: epoch } = partition
  const logStartOffset = partition.log.startOffset
  const inLog = (endOffset: number): Appended => ({ partition, epoch, endOffset, errorCode: errorCode.NONE })
  switch (result.kind) {
    case 'appended':
      return {
        index,
        appended: inLog(result.endOffset),
        logStartOffset,
        errorCode: errorCode.NONE,
        baseOffset: result.baseOffset,
        logAppendTimeMs: result.timestamp,
      }
    case 'duplicate': {
      const { lastOffset, offsetDelta, timestamp } = result.batch
      return {
        index,
        appended: inLog(lastOffset + 1),
        logStartOffset,
        errorCode: errorCode.NONE,
        baseOffset: lastOffset - offsetDelta,
        // Kafka reports this regardless of the topic's timestamp type.
        logAppendTimeMs: timestamp,
      }
    }
    case 'refused':
      return failureOf(partition, errorCode[result.error])
    case 'failed':
      return failure(index, errorCode.KAFKA_STORAGE_ERROR, result.error.message)
  }
}

function failure(index: number, code: ErrorCode, message?: string): PartitionResult {
  const errorMessage = message ?? null
  const nothing = { baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 }
  return { index, errorCode: code, errorMessage, ...nothing }
}

/**
 * The result for a batch that the log refused. It includes the log start offset, unless the batch is too large or
 * corrupt.
 */
function failureOf(
  { index, log }: Partition,
  code: ErrorCode,
  message?: string,
  recordErrors: readonly RecordError[] = [],
): PartitionResult {
  const isUnread =
    code === errorCode.MESSAGE_TOO_LARGE ||
    code === errorCode.RECORD_LIST_TOO_LARGE ||
    code === errorCode.CORRUPT_MESSAGE
  return { ...failure(index, code, message), recordErrors, logStartOffset: isUnread ? -1 : log.startOffset }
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

function refuseAll(
  services: Services,
  context: RequestContext,
  request: ProduceRequest,
  code: ErrorCode,
): ProduceResponseInput {
  const topics = mergedTopics(request).map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitions: partitionData.map(({ index }) => failure(index, code)),
  }))
  return respond(services, context, topics)
}
