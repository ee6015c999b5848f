/** A scripted error for one partition: the broker executes the rest of the request, and only that partition gets the error. */

import type { InterceptedRequest, Interception } from '../../broker/handlers/interceptor.ts'
import type { ApiName } from '../../protocol/apis.ts'
import {
  errorAnswer,
  isTopicOf,
  type NamedPartition,
  partitionNumberOf,
  withFailedPartition,
} from '../../protocol/error-answer.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { isOfShareSession } from './consumer-requests.ts'
import { failedShareRequest } from './share-errors.ts'

type Elements = readonly Readonly<Record<string, unknown>>[]

interface PartitionError {
  readonly topic: string
  readonly partition: number
  readonly code: ErrorCode
  readonly message: string
  /** Whether the request is executed for this partition too. */
  readonly carriedOut: boolean
}

const WRITES: readonly ApiName[] = ['Produce', 'OffsetCommit', 'TxnOffsetCommit', 'OffsetDelete', 'DeleteRecords']
const READS: readonly ApiName[] = ['Fetch', 'ListOffsets', 'OffsetFetch', 'OffsetForLeaderEpoch', 'DescribeProducers']

/** The other APIs have no error code for a partition, or are forwarded to the controller as they are. */
export function failsByPartition({ api }: InterceptedRequest): boolean {
  return [...WRITES, ...READS, 'AddPartitionsToTxn'].includes(api.name) || isOfShareSession(api.name)
}

/** What to do with a request that `failsByPartition`, and that names the partition. */
export function partitionError(
  { api, context, body, topicIdOf }: InterceptedRequest,
  { topic, partition, code, message, carriedOut }: PartitionError,
): Omit<Interception, 'delayUs'> {
  const name = api.name as ApiName
  const version = context.apiVersion
  const target = { topic, partition, topicId: topicIdOf(topic) }
  const amend = (response: Encodable<Message>) =>
    withFailedPartition(api.response.fields, response, target, { version, code, message }) as Encodable<Message>
  if (name === 'AddPartitionsToTxn' && !carriedOut) {
    return { carriedOut, answer: amend(errorAnswer(api, version, body, errorCode.OPERATION_NOT_ATTEMPTED)) }
  }
  if (isOfShareSession(name))
    return { carriedOut: true, answer: undefined, amend, body: failedShareRequest(body, { code, carriedOut, target }) }
  // A fetch with an error does not wait for records.
  if (name === 'Fetch') return { carriedOut: true, answer: undefined, amend, body: { ...body, maxWaitMs: 0 } }
  const rest = carriedOut || !WRITES.includes(name) ? body : withoutPartition(name, body, target)
  return { carriedOut: true, answer: body['acks'] === 0 ? 'close' : undefined, amend, body: rest }
}

function withoutPartition(api: ApiName, body: Decoded<Message>, target: NamedPartition): Decoded<Message> {
  const [topics, partitions] = api === 'Produce' ? ['topicData', 'partitionData'] : ['topics', 'partitions']
  const rest = (body[topics] as Elements).flatMap((topic) => {
    if (!isTopicOf(target, topic)) return [topic]
    const others = (topic[partitions] as Elements).filter((each) => partitionNumberOf(each) !== target.partition)
    return others.length === 0 ? [] : [{ ...topic, [partitions]: others }]
  })
  return { ...body, [topics]: rest } as Decoded<Message>
}
