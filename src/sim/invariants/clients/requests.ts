import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode, errorName, impliesStaleMetadata, isRetriable } from '../../../protocol/errors.ts'
import type { Attempt } from '../../model/clients/attempt.ts'
import type { Client } from '../../model/clients/client.ts'
import type { FetchedPosition } from '../../model/clients/consumer.ts'
import { type PendingSend, SEQUENCE_ERRORS } from '../../model/clients/producer.ts'
import { checkEach, innerCheck, type Outcome, protocolRule } from '../invariant.ts'
import { elapsedMs, ROUNDING_MS } from './timing.ts'

/** A transaction that cannot commit gives these up. */
const ADDITIONS: readonly Api[] = [apis.addPartitionsToTxn, apis.addOffsetsToTxn, apis.txnOffsetCommit]

/** The calls that must wait for a coordinator. A member that leaves need not. */
const PERSISTENT: readonly Api[] = [
  ...ADDITIONS,
  ...[apis.initProducerId, apis.endTxn, apis.offsetCommit, apis.offsetFetch, apis.joinGroup, apis.syncGroup],
]

const TRANSIENT: readonly number[] = [
  ...[errorCode.NOT_COORDINATOR, errorCode.COORDINATOR_NOT_AVAILABLE],
  ...[errorCode.COORDINATOR_LOAD_IN_PROGRESS, errorCode.CONCURRENT_TRANSACTIONS, errorCode.UNSTABLE_OFFSET_COMMIT],
]

export const callsFailForACause = protocolRule('S50 client calls fail for a cause', {
  statement:
    'A call fails only with an error that it has received, at its timeout, or because the client was closed. The failure is indefinite if a request got no response.',
  source: 'KIP-266; Jepsen, definite and indefinite errors',
  CallEnded(_, { client, call, failure }) {
    const what = `a ${call.api.name} call of ${client.name}`
    const pending = client.calls.get(call)
    if (pending === undefined) return `${what} ended twice`
    const { api, startedUs, timeoutMs, attempts = [] } = pending
    if (failure === undefined) {
      const isChecked = (client.member ?? client.producer) !== undefined && PERSISTENT.includes(api)
      const code = isChecked ? attempts.at(-1)?.codes.find((one) => TRANSIENT.includes(one)) : undefined
      return code === undefined || `${what} was not retried after ${errorName(code)}`
    }
    const { error, certainty } = failure
    if (certainty === 'definite' && api !== apis.listOffsets && attempts.some((attempt) => attempt.error?.sent))
      return `${what} failed definitely with ${error}, although a request got no response`
    if (error === 'CLOSED') return client.isClosed || `${what} failed with CLOSED, but the client is open`
    if (error !== 'API_TIMED_OUT')
      return client.hasReceived(error, startedUs) || `${what} failed with ${error}, which it has not received`
    const ms = elapsedMs(client, startedUs)
    return ms >= timeoutMs || ADDITIONS.includes(api) || `${what} timed out after ${ms} of ${timeoutMs} ms`
  },
})

export const retries = innerCheck('S50 clients retry after a backoff', {
  statement:
    'A client repeats only a request that has failed, and pauses first unless it has learned of a new leader. A closed client sends nothing.',
  source: 'KIP-580, KIP-951',
  AttemptStarted: (_, { client, attempt }) => checkCall(client, attempt),
  AttemptSent(_, { client, attempt }) {
    const { name, isClosed, producer, consumer } = client
    if (isClosed) return `${name} sent a ${attempt.api.name} request after it was closed`
    if (producer) return checkEach(producer.batches, ({ sends: [first] }) => first && checkSend(client, first))
    return checkEach(consumer?.positionsOf(attempt) ?? [], (position) => {
      const failure = consumer!.fetches.get(attempt)!.expected.get(position.name)?.failure
      const isRetry = failure && (failure.code === undefined || isTransient(failure.code))
      return isRetry ? checkPause(client, `a fetch of ${position.name}`, failure.atUs) : undefined
    })
  },
})

const isTransient = (code: number) => isRetriable(code) && code !== errorCode.CORRUPT_MESSAGE

function checkCall(client: Client, { api }: Attempt): Outcome {
  // One call asks several leaders for offsets, and metadata is also requested without a call.
  if (api === apis.listOffsets || api === apis.metadata) return
  const attempts = client.callsOf(api)[0]?.attempts ?? []
  const last = attempts.at(-1)
  if (last === undefined || last.codes.includes(errorCode.CONCURRENT_TRANSACTIONS)) return
  if (!last.hasFailed) return `${client.name} repeated a ${api.name} request that had not failed`
  return checkPause(client, `a ${api.name} request`, last.endedUs!, attempts.length)
}

function checkSend(client: Client, { batch }: PendingSend): Outcome {
  if (batch === undefined) return
  const what = `a batch for ${batch.topic}-${batch.partition}`
  if (batch.result === undefined) return `${client.name} repeated ${what} that is still in flight`
  const { code, atUs, hasNewLeader } = batch.result
  if (code !== undefined && !isRetriable(code)) {
    const isSplit = code === errorCode.MESSAGE_TOO_LARGE && batch.sends.length > 1
    return isSplit || SEQUENCE_ERRORS.includes(code) || `${client.name} repeated ${what} after ${errorName(code)}`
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

/** For each client, the first error since its last Metadata request which showed that a leader may have moved. */
type Doubts = Map<Client, { readonly atUs: number; readonly error: string }>

export const clientsFollowLeaders = protocolRule<Doubts>('S50 clients follow the leaders', {
  statement:
    'A client writes to and reads from the newest leader that it has learned of, or reads from the follower that this leader names. It refreshes its metadata if a leader fails, or if it is too old.',
  source: 'KIP-320, KIP-392, KIP-951',
  initial: () => new Map(),
  AttemptSent(_, { client, attempt }) {
    const { name, leaders, producer, consumer } = client
    if (consumer) return checkEach(consumer.positionsOf(attempt), (position) => checkFetch(client, attempt, position))
    return checkEach(producer?.batches ?? [], ({ topic, partition }) => {
      const leader = leaders.of(topic, partition)?.leaderId
      if (leader === attempt.broker) return true
      return `${name} wrote ${topic}-${partition} at node ${attempt.broker}, but knows that node ${leader} leads`
    })
  },
  AttemptEnded(doubts, { client, attempt }) {
    const { api, codes, error } = attempt
    if (api === apis.metadata) doubts.delete(client)
    // A consumer ignores the errors of partitions that it has moved on from.
    const stale = api === apis.produce ? codes.find(impliesStaleMetadata) : undefined
    const reason = error?.code ?? (stale === undefined ? undefined : errorName(stale))
    const isToLeader = api === (client.producer ? apis.produce : client.consumer && apis.fetch)
    if (isToLeader && reason && !doubts.has(client)) doubts.set(client, { atUs: client.nowUs, error: reason })
  },
  PollEnded(_, { client }) {
    // A poll notices the age when it starts.
    const { waitingSinceUs } = client.consumer!
    const wasOld = waitingSinceUs - client.refreshedUs > client.settings.metadataMaxAgeMs * 1000
    return wasOld ? checkRefresh(client, waitingSinceUs, 'its metadataMaxAgeMs') : undefined
  },
  ClientTick(doubts, { client }) {
    const doubt = doubts.get(client)
    return doubt && checkRefresh(client, doubt.atUs, doubt.error)
  },
})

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
    'If its coordinator does not respond or has moved, a client looks it up before it repeats the request, even in a new call.',
  source: 'Kafka protocol guide, NOT_COORDINATOR',
  initial: () => new WeakMap(),
  AttemptEnded(failed, { client, attempt: { api, error, codes, hasFailed } }) {
    if (api === apis.findCoordinator && !hasFailed) failed.delete(client)
    const hasMoved = error !== undefined || codes.includes(errorCode.NOT_COORDINATOR)
    if (hasMoved && SEQUENTIAL.includes(api) && client.callsOf(api).length > 0) failed.set(client, api)
  },
  AttemptStarted(failed, { client, attempt: { api, broker } }) {
    if (!SEQUENTIAL.includes(api) || client.callsOf(api).length !== 1) return
    if (failed.get(client) !== api) return true
    return `${client.name} sent ${api.name} to node ${broker} again, without looking for its coordinator`
  },
})
