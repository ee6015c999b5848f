import { type Api, apis } from '../../../protocol/apis.ts'
import { isExpected, isRetry, reactionsTo } from '../../../protocol/client-reactions.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { Attempt } from '../../model/clients/attempt.ts'
import type { Client } from '../../model/clients/client.ts'
import type { FetchedPosition } from '../../model/clients/consumer.ts'
import { ADDITIONS, type PendingSend } from '../../model/clients/producer.ts'
import { checkEach, innerCheck, type Outcome, protocolRule } from '../invariant.ts'
import { elapsedMs, ROUNDING_MS } from './timing.ts'

export const callsFailForACause = protocolRule('S50 client calls fail for a cause', {
  statement:
    'A call ends only with an error that it has received and need not retry, at its timeout, or because the client was closed. The failure is indefinite if a request may have taken effect.',
  source: 'KIP-266; Jepsen, definite and indefinite errors',
  CallEnded(_, { client, call, failure }) {
    const what = `a ${call.api.name} call of ${client.name}`
    const pending = client.calls.get(call)
    if (pending === undefined) return `${what} ended twice`
    const { api, startedUs, timeoutMs, attempts = [] } = pending
    if (failure === undefined) {
      const last = client.hasRole ? attempts.at(-1) : undefined
      const mustRetry = last?.codes.length && last.codes.every((code) => last.reactionsTo(code).every(isRetry))
      return !mustRetry || `${what} was not retried after ${errorName(last.codes[0]!)}`
    }
    const { error, certainty } = failure
    if (certainty === 'definite' && api !== apis.listOffsets && attempts.some(({ isInDoubt }) => isInDoubt))
      return `${what} failed definitely with ${error}, although a request may have taken effect`
    if (error === 'CLOSED') return client.isClosed || `${what} failed with CLOSED, but the client is open`
    if (error !== 'API_TIMED_OUT')
      return (
        client.mayReport(error, startedUs) || `${what} failed with ${error}, which it has not received or must retry`
      )
    const ms = elapsedMs(client, startedUs)
    return ms >= timeoutMs || ADDITIONS.includes(api) || `${what} timed out after ${ms} of ${timeoutMs} ms`
  },
})

export const retries = innerCheck('S50 clients retry after a backoff', {
  statement:
    'A client repeats only a request that has failed with an error that allows it, and pauses first unless it has learned of a new leader. A closed client sends nothing.',
  source: 'KIP-580, KIP-951',
  AttemptStarted: (_, { client, attempt }) =>
    attempt.api === apis.findCoordinator ? checkLookup(client) : checkCall(client, attempt),
  AttemptSent(_, { client, attempt }) {
    const { name, isClosed, producer, consumer } = client
    if (isClosed) return `${name} sent a ${attempt.api.name} request after it was closed`
    if (producer) return checkEach(producer.batches, ({ sends: [first] }) => first && checkSend(client, first))
    return checkEach(consumer?.positionsOf(attempt) ?? [], (position) => {
      const failure = consumer!.fetches.get(attempt)!.expected.get(position.name)?.failure
      const isRepeated = failure && (failure.code === undefined || reactionsTo('Fetch', failure.code).every(isRetry))
      return isRepeated ? checkPause(client, `a fetch of ${position.name}`, failure.atUs) : undefined
    })
  },
})

function checkCall(client: Client, { api }: Attempt): Outcome {
  // One call asks several leaders for offsets, and metadata is also requested without a call.
  if (api === apis.listOffsets || api === apis.metadata) return
  const [call] = client.callsOf(api)
  // An idempotent producer asks for its id without a call, and asks again for the next send if it is refused.
  const identity = call === undefined && api === apis.initProducerId ? client.producer?.identityRequest : undefined
  if (identity?.hasFailed && mayRepeat(identity)) return checkPause(client, `a ${api.name} request`, identity.endedUs!)
  const attempts = call?.attempts ?? []
  const last = attempts.at(-1)
  if (last === undefined || last.codes.includes(errorCode.CONCURRENT_TRANSACTIONS)) return
  return checkRepetition(client, last, attempts.length)
}

function checkLookup(client: Client): Outcome {
  const [call] = client.calls.values()
  const lookup = client.calls.size === 1 ? call!.lookup : undefined
  return lookup?.hasFailed ? checkRepetition(client, lookup) : undefined
}

function checkRepetition(client: Client, last: Attempt, failures = 1): Outcome {
  const what = `a ${last.api.name} request`
  if (!last.hasFailed) return `${client.name} repeated ${what} that had not failed`
  if (client.hasRole && !mayRepeat(last))
    return `${client.name} repeated ${what} after ${last.error?.code ?? errorName(last.codes[0]!)}`
  return checkPause(client, what, last.endedUs!, failures)
}

function mayRepeat(attempt: Attempt): boolean {
  const { error, codes } = attempt
  if (error === undefined) return codes.some((code) => attempt.reactionsTo(code).some(isRetry))
  return error.sent || error.code !== 'AUTHENTICATION_FAILED'
}

function checkSend(client: Client, { batch }: PendingSend): Outcome {
  if (batch === undefined) return
  const what = `a batch for ${batch.topic}-${batch.partition}`
  if (batch.result === undefined) return `${client.name} repeated ${what} that is still in flight`
  const { code, atUs, hasNewLeader } = batch.result
  const reactions = code === undefined ? undefined : reactionsTo('Produce', code)
  if (reactions?.some(isRetry) === false) {
    const isChanged = reactions.includes('bump-epoch') || (reactions.includes('split') && batch.sends.length > 1)
    return isChanged || `${client.name} repeated ${what} after ${errorName(code!)}`
  }
  return hasNewLeader || code === errorCode.CONCURRENT_TRANSACTIONS || checkPause(client, what, atUs)
}

/** The pause doubles with each failure in a row, and has a jitter of 20 % (KIP-580). */
function checkPause(client: Client, what: string, failedUs: number, failures = 1): Outcome {
  const ms = elapsedMs(client, failedUs)
  const { retryBackoffMs, retryBackoffMaxMs } = client.settings
  const leastMs = Math.floor(0.8 * Math.min(retryBackoffMaxMs, retryBackoffMs * 2 ** Math.min(failures - 1, 20)))
  return ms >= leastMs || `${client.name} repeated ${what} after ${ms} ms, but its backoff is at least ${leastMs} ms`
}

export const clientsFollowLeaders = protocolRule('S50 clients follow the leaders', {
  statement:
    'A client writes to and reads from the newest leader that it has learned of, or reads from the follower that this leader names. It refreshes its metadata if a leader fails, or if it is too old.',
  source: 'KIP-320, KIP-392, KIP-951',
  AttemptStarted(_, { client, attempt: { api } }) {
    const last = client.hasRole ? client.callsOf(api)[0]?.attempts?.at(-1) : undefined
    const cause = last && causeOf(last, 'refresh', errorCode.NOT_LEADER_OR_FOLLOWER)
    if (cause === undefined) return
    return (
      client.refreshedUs >= last!.endedUs! || `${client.name} repeated ${api.name} after ${cause} with its old metadata`
    )
  },
  AttemptSent(_, { client, attempt }) {
    const { name, leaders, producer, consumer } = client
    if (consumer) return checkEach(consumer.positionsOf(attempt), (position) => checkFetch(client, attempt, position))
    return checkEach(producer?.batches ?? [], ({ topic, partition }) => {
      const leader = leaders.of(topic, partition)?.leaderId
      if (leader === attempt.broker) return true
      return `${name} wrote ${topic}-${partition} at node ${attempt.broker}, but knows that node ${leader} leads`
    })
  },
  PollEnded(_, { client }) {
    // A poll notices the age when it starts.
    const { waitingSinceUs } = client.consumer!
    const wasOld = waitingSinceUs - client.refreshedUs > client.settings.metadataMaxAgeMs * 1000
    return wasOld ? checkRefresh(client, waitingSinceUs, 'its metadataMaxAgeMs') : undefined
  },
  ClientTick: (_, { client }) => client.doubt && checkRefresh(client, client.doubt.atUs, client.doubt.error),
})

/** The error that requires this step before a retry. A lost request requires it too, if its API can return `movedCode`. */
function causeOf(attempt: Attempt, step: 'refresh' | 'find-coordinator', movedCode: number): string | undefined {
  const code = attempt.codeThatRequires(step)
  if (code !== undefined) return errorName(code)
  return isExpected(attempt.api.name, movedCode) ? attempt.error?.code : undefined
}

/** The refresh may have to back off. */
function checkRefresh(client: Client, dueUs: number, cause: string): Outcome {
  if (client.isClosed || [...client.attempts].some(({ api }) => api === apis.metadata)) return undefined
  const ms = client.ranForMs(dueUs)
  if (ms <= client.settings.retryBackoffMaxMs + ROUNDING_MS) return true
  return `${client.name} has not refreshed its metadata ${ms} ms after ${cause}`
}

function checkFetch(client: Client, attempt: Attempt, { name, leaderEpoch }: FetchedPosition): Outcome {
  const read = client.consumer!.assignment.get(name)
  const known = read && client.leaders.of(read.topic, read.partition)
  // What it has learned while the fetch waited for a connection comes too late.
  if (known === undefined || attempt.startedUs < client.nowUs) return
  const isCurrent = leaderEpoch === known.leaderEpoch && [known.leaderId, read!.readReplica].includes(attempt.broker)
  // A Fetch response may have named a newer leader.
  if (isCurrent || leaderEpoch > known.leaderEpoch) return true
  return `${client.name} fetched ${name} from node ${attempt.broker} in leader epoch ${leaderEpoch}, but knows that node ${known.leaderId} leads in epoch ${known.leaderEpoch}`
}

/** A member or a producer has one call of each of these at a time. */
const SEQUENTIAL: readonly Api[] = [apis.heartbeat, apis.joinGroup, apis.syncGroup, apis.endTxn]

/** For each client, the API whose request has failed since it last found a coordinator. */
export const clientsFollowCoordinators = protocolRule<WeakMap<Client, Api>>('S50 clients follow their coordinators', {
  statement:
    'If its coordinator does not respond or has moved, a client looks it up before it repeats the request. A member or a producer does so even in a new call.',
  source: 'Kafka protocol guide, NOT_COORDINATOR',
  initial: () => new WeakMap(),
  AttemptEnded(failed, { client, attempt }) {
    const { api, hasFailed } = attempt
    if (api === apis.findCoordinator && !hasFailed) failed.delete(client)
    const hasMoved = causeOf(attempt, 'find-coordinator', errorCode.NOT_COORDINATOR) !== undefined
    if (hasMoved && SEQUENTIAL.includes(api) && client.callsOf(api).length > 0) failed.set(client, api)
  },
  AttemptStarted(failed, { client, attempt: { api, broker } }) {
    const [call, ...others] = client.hasRole || SEQUENTIAL.includes(api) ? client.callsOf(api) : []
    if (call === undefined || others.length > 0 || !isExpected(api.name, errorCode.NOT_COORDINATOR)) return
    // Any broker allocates a producer id. Only a transactional producer asks a coordinator for it.
    if (api === apis.initProducerId && client.producer === undefined) return
    const last = call.attempts?.at(-1)
    const hasMoved = last && causeOf(last, 'find-coordinator', errorCode.NOT_COORDINATOR) !== undefined
    const isUnknown = call.lookup?.hasFailed || (hasMoved && client.coordinatorFoundUs < last.endedUs!)
    if (!isUnknown && failed.get(client) !== api) return true
    return `${client.name} sent ${api.name} to node ${broker} again, without looking for its coordinator`
  },
})
