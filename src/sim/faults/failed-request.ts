/**
 * Makes a broker respond with an error, in the fields in which Kafka returns it, and with the effect that its cause has.
 *
 * A member is really removed, a producer is really fenced, and a fetch session is really closed. A leader or a coordinator
 * cannot move on a single broker, so that error is repeated until the client does what it would have to do after a move.
 */

import type { InterceptedRequest, Interception } from '../../broker/handlers/interceptor.ts'
import {
  type AnyRequest,
  canGet,
  causeOf,
  coordinatedBy,
  type InjectedError,
  memberOf,
  transactionalIdOf,
} from '../../faults/possible-errors.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import { isPartialError, leavesInDoubt } from '../../protocol/client-reactions.ts'
import { errorAnswer, withFailedPartition } from '../../protocol/error-answer.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { MetadataResponseInput } from '../../protocol/messages/03-metadata.ts'
import type { OffsetFetchResponseInput } from '../../protocol/messages/09-offset-fetch.ts'
import type { Encodable, Message } from '../../protocol/schema.ts'
import type { OperatorActions, Target } from './target.ts'

export interface FailingBroker extends Pick<Target, 'node' | 'after' | 'interceptLater'> {
  readonly operator?: Pick<OperatorActions, 'removeMember' | 'fenceProducer'>
}

/** A request waits at most this long for the operator, who may be cut off by another fault. */
const OPERATOR_MS = 10_000
/** By then a real coordinator has removed a member that does not rejoin. */
const REJOIN_MS = 60_000

/** Whether the error fits the request. An error that only a misconfigured cluster gives fits any. */
export function canFail(request: InterceptedRequest, error: InjectedError): boolean {
  return causeOf(error, request.api) === undefined || canGet(plain(request), error)
}

/** By default the request is executed if the error leaves that open, because a client must then allow for it. */
export function failedWith(
  { error, isExecuted }: { readonly error: InjectedError; readonly isExecuted?: boolean },
  request: InterceptedRequest,
  target: FailingBroker,
): Interception {
  const first = plain(request)
  const { groupId, memberId } = memberOf(first)
  const isOfMember = (later: AnyRequest) => memberOf(later).memberId === memberId
  const repeat = (until: Until) => repeatUntil(until, error, request, target)
  switch (causeOf(error, request.api)?.change) {
    case 'member-removed':
      return afterOperator(target, (done) => target.operator?.removeMember(groupId, memberId, done))
    case 'producer-fenced':
      return afterOperator(target, (done) => target.operator?.fenceProducer(transactionalIdOf(first), done))
    case 'session-evicted': {
      const closing = { ...request.body, sessionEpoch: -1, maxWaitMs: 0, topics: [], forgottenTopicsData: [] }
      return { ...respondWith(error, request, true), body: closing }
    }
    case 'leader-moved':
      repeat({ sends: apis.metadata, affects: (_, node) => node === target.node })
      break
    case 'coordinator-moved':
      repeat({
        sends: apis.findCoordinator,
        affects: (later, node) => node === target.node && coordinatedBy(later) === coordinatedBy(first),
      })
      break
    case 'rebalance-began':
      // A member may still commit before it rejoins.
      repeat({ sends: apis.joinGroup, affects: (later) => later.api === apis.heartbeat && isOfMember(later) })
      break
    case 'generation-changed':
      repeat({ sends: apis.joinGroup, affects: isOfMember })
      break
    case 'producer-expired':
      repeat({ sends: apis.initProducerId, affects: (later) => coordinatedBy(later) === coordinatedBy(first) })
  }
  return respondWith(error, request, isExecuted ?? leavesInDoubt(request.api.name, errorCode[error]) ?? false)
}

interface Until {
  /** The request with which the client recovers. */
  readonly sends: Api
  affects(later: AnyRequest, node: number): boolean
}

function repeatUntil(until: Until, error: InjectedError, first: InterceptedRequest, target: FailingBroker): void {
  const { clientId } = first.context
  const isOfGroup = until.sends === apis.joinGroup
  const endUs = isOfGroup ? target.after(REJOIN_MS) : Number.POSITIVE_INFINITY
  target.interceptLater((node, request) => {
    if (request.context.clientId !== clientId) return undefined
    const later = plain(request)
    const recovers = later.api === until.sends || (isOfGroup && later.body['memberEpoch'] === 0)
    if (recovers || target.after(0) >= endUs) return 'ended'
    if (!canGet(later, error) || !until.affects(later, node)) return undefined
    // During a rebalance a heartbeat still extends the session.
    return respondWith(error, request, error === 'REBALANCE_IN_PROGRESS')
  })
}

/** The request waits until the operator has acted, and then gets the broker's own response. */
function afterOperator({ after }: FailingBroker, act: (done: () => void) => void): Interception {
  let releaseUs = after(OPERATOR_MS)
  const onHeld = (): void =>
    act(() => {
      releaseUs = 0
    })
  const decision = () => (after(0) >= releaseUs ? 'release' : 'wait')
  return { carriedOut: true, answer: undefined, hold: { of: 'request', onHeld, decision }, delayUs: 0 }
}

/** The error alone, without the effect of its cause. */
export function respondWith(error: InjectedError, request: InterceptedRequest, carriedOut: boolean): Interception {
  const { api, context, body } = request
  const code = errorCode[error]
  if (api === apis.metadata) return amended((response) => failedMetadata(error, response as MetadataResponseInput))
  if ((api === apis.fetch || api === apis.offsetFetch) && isPartialError(api.name, error))
    return failedPartitions(error, request)
  // A request with acks=0 has no response.
  if (body['acks'] === 0) return { carriedOut, answer: 'close', delayUs: 0 }
  const answer = errorAnswer(api, context.apiVersion, body, code)
  if (api === apis.fetch) return { carriedOut, answer: { ...answer, responses: [] }, delayUs: 0 }
  if (api !== apis.offsetFetch || context.apiVersion < 2) return { carriedOut, answer, delayUs: 0 }
  // The error of a group comes without any partition.
  const { groups } = answer as OffsetFetchResponseInput
  const withoutTopics = groups?.length ? { groups: groups.map((group) => ({ ...group, topics: [] })) } : { topics: [] }
  return { carriedOut, answer: { ...answer, ...withoutTopics }, delayUs: 0 }
}

function failedMetadata(error: InjectedError, response: MetadataResponseInput): MetadataResponseInput {
  const code = errorCode[error]
  const topics = response.topics.map((topic) =>
    error === 'LEADER_NOT_AVAILABLE'
      ? { ...topic, partitions: topic.partitions.map((each) => ({ ...each, errorCode: code, leaderId: -1 })) }
      : { ...topic, errorCode: code, partitions: [] },
  )
  return { ...response, topics }
}

/** The request is executed, so that a fetch session stays in step. A fetch with an error does not wait for records. */
function failedPartitions(error: InjectedError, request: InterceptedRequest): Interception {
  const { api, context, body } = request
  const failure = { version: context.apiVersion, code: errorCode[error], message: null }
  const partitions = request.partitions().map((each) => ({ ...each, topicId: request.topicIdOf(each.topic) }))
  const amend = (response: Encodable<Message>) =>
    partitions.reduce(
      (failed, partition) => withFailedPartition(api.response.fields, failed, partition, failure) as Encodable<Message>,
      response,
    )
  return { ...amended(amend), ...(api === apis.fetch && { body: { ...body, maxWaitMs: 0 } }) }
}

function amended(amend: NonNullable<Interception['amend']>): Interception {
  return { carriedOut: true, answer: undefined, amend, delayUs: 0 }
}

function plain({ api, context, body }: InterceptedRequest): AnyRequest {
  return { api, version: context.apiVersion, body }
}
