/**
 * Produce (key 0), versions 3 to 13: appends batches as the leader, and responds when they are acknowledged.
 *
 * With acks=0 there is no response, and an error closes the connection. With acks=1 the batch must be in the leader's
 * log. With acks=all it must be in the logs of all in-sync replicas, and nothing is appended unless there are
 * `min.insync.replicas` of them. Appending and waiting are in `../produce`. A duplicate batch of an idempotent producer
 * gets its original offsets.
 *
 * Versions below 7 do not accept zstd (KIP-110). From version 10, a broker that is not the leader names the leader
 * (KIP-951). Clients cannot write to internal topics; Kafka makes an exception for the client id `__admin_client`. Not
 * supported: transactions (refused), quotas.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { ProduceResponseInput } from '../../protocol/messages/00-produce.ts'
import { appendedIn, appendRequest, refuseRequest, type TopicResult } from '../produce/append-request.ts'
import { ProduceOperation } from '../produce/produce-operation.ts'
import { requestProblem } from '../produce/produce-validation.ts'
import { LeaderHints } from './leader-hints.ts'
import type { RequestContext } from './request-context.ts'
import { handler, type Services } from './services.ts'

/** The first version whose response names the current leader. */
const HINTS_SINCE = 10

export const handleProduce = handler(apis.produce, (services, context, request, answer) => {
  const { apiVersion, whenGone } = context
  const refusal = requestProblem(request)
  if (refusal !== undefined) {
    return answer(request.acks === 0 ? 'close' : respond(services, context, refuseRequest(request, refusal)))
  }
  const { partitions } = services
  const topics = appendRequest(services, apiVersion, request)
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
