/** Finds the partitions of a Produce request and appends a batch to each, with Kafka's order of checks. */

import { ACKS, isInternalTopic } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import { assert } from '../../world/assert.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Partition } from '../replication/partition.ts'
import { type AppendServices, failure, type PartitionResult } from './append-batch.ts'
import { mergedTopics, type PartitionRecords, type TopicRecords } from './merged-topics.ts'
import type { Appended } from './produce-operation.ts'
import { formProblem, type ProduceProblem } from './produce-validation.ts'

/** The parts of a broker that an append uses. */
export interface ProduceServices extends AppendServices {
  readonly image: MetadataImage
  /** Whether the producer may write to a topic. Default: to all. */
  readonly mayWrite?: (topic: string) => boolean
}

export interface TopicResult {
  readonly name: string
  readonly topicId: ProduceRequest['topicData'][number]['topicId']
  readonly partitions: readonly PartitionResult[]
}

/** Appends the records for one partition that this broker leads. */
export type AppendTo = (partition: Partition, records: Uint8Array) => PartitionResult

/** Appends the request's batches with `appendTo`. Returns one result for each distinct partition. */
export function appendRequest(
  services: ProduceServices,
  apiVersion: number,
  request: ProduceRequest,
  appendTo: AppendTo,
): readonly TopicResult[] {
  const appending = { apiVersion, acks: request.acks, appendTo }
  return mergedTopics(request).map((topic) => appendToTopic(services, appending, topic))
}

/** The records that `appendRequest` would pass to each partition now. Appends nothing. */
export function recordsByPartition(
  services: ProduceServices,
  apiVersion: number,
  request: ProduceRequest,
): ReadonlyMap<Partition, Uint8Array> {
  const found = new Map<Partition, Uint8Array>()
  appendRequest(services, apiVersion, request, (partition, records) => {
    found.set(partition, records)
    return failure(partition.index, errorCode.OPERATION_NOT_ATTEMPTED)
  })
  return found
}

/** Returns the same error for each distinct partition, and appends nothing. */
export function refuseRequest(request: ProduceRequest, code: ErrorCode): readonly TopicResult[] {
  return mergedTopics(request).map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitions: partitionData.map(({ index }) => failure(index, code)),
  }))
}

/** The batches that are in a log and await acknowledgement. */
export function appendedIn(topics: readonly TopicResult[]): readonly Appended[] {
  const all: Appended[] = []
  for (const { partitions } of topics) {
    for (const { appended } of partitions) if (appended !== undefined) all.push(appended)
  }
  return all
}

function appendToTopic(
  services: ProduceServices,
  { apiVersion, acks, appendTo }: { readonly apiVersion: number; readonly acks: number; readonly appendTo: AppendTo },
  topic: TopicRecords,
): TopicResult {
  const byId = apiVersion >= 13
  const name = byId ? services.image.topicById(topic.topicId)?.name : topic.name
  const isDenied = name !== undefined && services.mayWrite?.(name) === false
  const partitions = topic.partitionData.map((sent) => {
    const { index } = sent
    if (isDenied) return failure(index, errorCode.TOPIC_AUTHORIZATION_FAILED)
    const partition = name === undefined ? errorCode.UNKNOWN_TOPIC_ID : services.partitions.led(name, index)
    if (partition === errorCode.UNKNOWN_TOPIC_ID || partition === errorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      return failure(index, partition)
    }
    const appendRecords = (records: Uint8Array): PartitionResult => {
      if (acks !== 0 && acks !== 1 && acks !== ACKS.all) return failure(index, errorCode.INVALID_REQUIRED_ACKS)
      if (name !== undefined && isInternalTopic(name)) return failure(index, errorCode.INVALID_TOPIC_EXCEPTION)
      if (typeof partition === 'number') return failure(index, partition)
      return appendTo(partition, records)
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
  appendRecords: (records: Uint8Array) => PartitionResult,
): PartitionResult {
  let invalid: ProduceProblem | undefined
  let result: PartitionResult | undefined
  for (const sent of earlier === undefined ? [records] : [...earlier, records].reverse()) {
    const wrong = formProblem(apiVersion, sent)
    invalid ??= wrong
    if (wrong === undefined && sent !== null) result ??= appendRecords(sent)
  }
  if (invalid !== undefined) return failure(index, invalid.errorCode, invalid.message)
  assert(result !== undefined, 'a valid batch has an append result')
  return result
}
