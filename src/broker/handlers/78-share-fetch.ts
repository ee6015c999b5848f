/**
 * ShareFetch (key 78), versions 1 and 2: acquires records from the partitions of a share session (KIP-932). Version 2 adds
 * an exact limit on records (KIP-1206) and the renewal of locks (KIP-1222).
 *
 * The request's acknowledgements are stored while it fetches, and the response waits for both. A request that renews locks,
 * closes its session or exceeds its quota fetches nothing. As in Kafka, the leader does not check the member's assignment.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { ACQUIRE_MODE, type ShareFetchRequest } from '../../protocol/messages/78-share-fetch.ts'
import { SHARE_SESSION_EPOCH } from '../../protocol/messages/79-share-acknowledge.ts'
import { FetchMemory } from '../delayed/fetch-memory.ts'
import { whenAll } from '../delayed/when-all.ts'
import { noRecords } from '../fetch/fetched.ts'
import type { Acquisition } from '../queues/deliveries.ts'
import { type Outcome, outcomeOf } from '../queues/outcome.ts'
import { ShareFetch } from '../queues/share-fetch.ts'
import type { SharePartition } from '../queues/share-partition.ts'
import { type ShareSession, type ShareTarget, targetKey } from '../queues/share-sessions.ts'
import { handler, type Services } from './services.ts'
import {
  acknowledgeAll,
  identify,
  ledPartition,
  refusal,
  type ShareCall,
  type ShareContext,
  shareNeeds,
  shareResponse,
} from './share-requests.ts'

interface Result extends ShareTarget, Outcome, Acquisition {
  readonly acknowledgeErrorCode: number
  readonly acknowledgeErrorMessage: string | null
}

/** The partitions of the response, by `targetKey`. */
type Results = Map<string, Result>

export const handleShareFetch = handler(apis.shareFetch, shareNeeds, (services, context, request, answer) => {
  const session = sessionOf(services, context, request)
  if ('errorCode' in session) {
    if (session.errorCode !== errorCode.SHARE_SESSION_LIMIT_REACHED) return answer(refusal(session))
    // Consumers retry at once, so the refusal takes as long as an empty fetch.
    const timer = services.world.clock.setTimer(Math.max(request.maxWaitMs, 0) * 1000, () => answer(refusal(session)))
    return context.whenGone?.(() => {
      timer.cancel()
      answer(refusal(session))
    })
  }
  const call = { services, context, session }
  const results: Results = new Map()
  const isClosing = request.shareSessionEpoch === SHARE_SESSION_EPOCH.close
  const fetches = !isClosing && !request.isRenewAck && context.fetchBytesMax !== 0
  whenAll(
    fetches ? [acknowledge, acquire] : [acknowledge],
    (step, finished) => step(call, request, results, finished),
    () => {
      if (isClosing) services.queues.sessions.close(session)
      answer(shareResponse(call, results.values()))
    },
  )
})

function sessionOf(services: Services, context: ShareContext, request: ShareFetchRequest): ShareSession | Outcome {
  const { sessions } = services.queues
  const sender = identify(services, context, request)
  if ('errorCode' in sender) return sender
  const problem = requestProblem(request)
  if (problem !== undefined) return outcomeOf(errorCode.INVALID_REQUEST, problem)
  const found =
    request.shareSessionEpoch === SHARE_SESSION_EPOCH.open
      ? sessions.open(sender.group, sender.member, context.connection ?? services)
      : sessions.resume(sender.group, sender.member, request.shareSessionEpoch)
  const session =
    typeof found === 'number' ? found : sessions.update(found, request, services.world.clock.monotonicUs())
  return typeof session === 'number' ? outcomeOf(session) : session
}

function requestProblem(request: ShareFetchRequest): string | undefined {
  const { maxBytes, minBytes, maxRecords, maxWaitMs, shareAcquireMode: mode } = request
  if (request.isRenewAck && [maxBytes, minBytes, maxRecords, maxWaitMs].some((limit) => limit !== 0))
    return 'A request that renews locks must set maxBytes, minBytes, maxRecords and maxWaitMs to 0.'
  if (request.shareSessionEpoch === SHARE_SESSION_EPOCH.open && hasAcknowledgements(request))
    return 'A request that opens a share session cannot acknowledge records.'
  if (mode !== ACQUIRE_MODE.batchOptimized && mode !== ACQUIRE_MODE.recordLimit)
    return `The acquire mode must be 0 or 1, not ${mode}.`
  return undefined
}

function hasAcknowledgements({ topics }: ShareFetchRequest): boolean {
  return topics.some(({ partitions }) => partitions.some((each) => each.acknowledgementBatches.length > 0))
}

function acknowledge(call: ShareCall, request: ShareFetchRequest, results: Results, done: () => void): void {
  if (!hasAcknowledgements(request)) return done()
  acknowledgeAll(call, request, (outcomes) => {
    for (const each of outcomes)
      note(results, each, { acknowledgeErrorCode: each.errorCode, acknowledgeErrorMessage: each.errorMessage })
    done()
  })
}

function acquire(call: ShareCall, request: ShareFetchRequest, results: Results, done: () => void): void {
  const { services, context, session } = call
  const targets = new Map<SharePartition, ShareTarget>()
  for (const target of session.targets.values()) {
    const partition = ledPartition(call, target)
    if (typeof partition === 'number') note(results, target, outcomeOf(partition))
    else targets.set(services.queues.open(session.group, partition), target)
  }
  const maxBytes = Math.min(
    request.maxBytes,
    services.settings.value('fetch.max.bytes'),
    context.fetchBytesMax ?? Infinity,
  )
  const operation = new ShareFetch({
    clock: services.world.clock,
    memory: new FetchMemory(services.fetchBytes),
    session,
    shares: [...targets.keys()],
    maxWaitMs: request.maxWaitMs,
    minBytes: Math.min(request.minBytes, maxBytes),
    maxBytes,
    maxRecords: request.maxRecords,
    batchSize: request.batchSize,
    isStrict: request.shareAcquireMode === ACQUIRE_MODE.recordLimit,
    done: (fetched) => {
      for (const [share, result] of fetched) {
        // Consumers do not expect this error from a fetch. The next one loads the state again.
        const isPostponed = 'errorCode' in result && result.errorCode === errorCode.COORDINATOR_NOT_AVAILABLE
        if (!isPostponed) note(results, targets.get(share)!, result)
      }
      for (const [key, target] of session.targets) {
        if (target.mustRespond) note(results, target, {})
        target.mustRespond = (results.get(key)?.errorCode ?? errorCode.NONE) !== errorCode.NONE
      }
      session.fetches++
      done()
    },
  })
  context.whenGone?.(() => operation.abandon())
  operation.start()
}

/** Adds a partition to the response if it is missing, and sets some of its fields. */
function note(results: Results, { topicId, partitionIndex }: ShareTarget, fields: Partial<Result>): void {
  const key = targetKey(topicId, partitionIndex)
  const result = results.get(key) ?? {
    topicId,
    partitionIndex,
    errorCode: errorCode.NONE,
    errorMessage: null,
    acknowledgeErrorCode: errorCode.NONE,
    acknowledgeErrorMessage: null,
    records: noRecords,
    acquiredRecords: [],
  }
  results.set(key, Object.assign(result, fields))
}
