/** What a share consumer does after each response (KIP-932). */

import { apis } from '../../../protocol/apis.ts'
import { leavesInDoubt } from '../../../protocol/client-reactions.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { ACKNOWLEDGE_TYPE, SHARE_SESSION_EPOCH } from '../../../protocol/messages/79-share-acknowledge.ts'
import type { Attempt, EventOf } from '../../model/clients/attempt.ts'
import type { Client } from '../../model/clients/client.ts'
import { fetchErrorsOf } from '../../model/clients/share-consumer.ts'
import { guarantee, type Outcome, protocolRule } from '../invariant.ts'
import { elapsedMs, ROUNDING_MS } from './timing.ts'

export const shareRequests = protocolRule('S54 share consumers keep their sessions', {
  statement:
    'A share consumer sends heartbeats in its epoch, and joins again if it is fenced. It fetches while it is polled, continues each session or opens a new one, and does not repeat a failed fetch at once.',
  source: 'KIP-932',
  AttemptStarted(_, { client, attempt: { api, broker } }) {
    const last = api === apis.shareFetch ? client.shareConsumer?.lastRequests.get(broker) : undefined
    if (last?.api !== apis.shareFetch) return
    const code = fetchErrorsOf(last).find((one) => last.reactionsTo(one).includes('refresh'))
    const cause = code === undefined ? last.error?.code : errorName(code)
    if (cause === undefined) return
    const hasPaused = elapsedMs(client, last.endedUs!) >= 0.8 * client.settings.retryBackoffMs
    if (hasPaused || client.refreshedUs >= last.endedUs!) return true
    return `${client.name} fetched from node ${broker} again after ${cause}, without a backoff or new metadata`
  },
  AttemptSent(_, { client, attempt }) {
    const { name, shareConsumer } = client
    if (shareConsumer === undefined || attempt.isLeave) return
    const sent = attempt.request('shareGroupHeartbeat')?.memberEpoch
    if (sent === undefined) return checkSession(client, attempt)
    const { memberEpoch = sent } = shareConsumer
    return sent === memberEpoch || `${name} sent a heartbeat in epoch ${sent}; expected ${memberEpoch}`
  },
  ClientTick(_, { client }) {
    const { name, shareConsumer, calls, settings, isClosed } = client
    if (shareConsumer?.heartbeat === undefined || shareConsumer.isLeaving || calls.size > 0 || isClosed) return
    const { atUs, intervalMs } = shareConsumer.heartbeat
    const ms = client.ranForMs(atUs)
    if (ms <= Math.max(intervalMs, settings.retryBackoffMaxMs) + ROUNDING_MS) return true
    return `${name} has sent no heartbeat for ${ms} ms, but its interval is ${intervalMs} ms`
  },
  SharePollEnded(_, { client, outcome }) {
    const { hasAssignment, waitingSinceUs } = client.shareConsumer!
    if (outcome.kind === 'failed' || outcome.records.length > 0 || !hasAssignment) return
    if ([...client.attempts].some(({ api }) => api !== apis.shareGroupHeartbeat && api !== apis.findCoordinator)) return
    const ms = client.ranForMs(waitingSinceUs)
    return (
      ms <= client.settings.retryBackoffMaxMs + ROUNDING_MS ||
      `${client.name} is polled, but has not fetched for ${ms} ms`
    )
  },
})

const sessionRequestOf = (attempt: Attempt) => attempt.request('shareFetch') ?? attempt.request('shareAcknowledge')

/** A fetch may always open a new session. */
function checkSession({ name, shareConsumer }: Client, attempt: Attempt): Outcome {
  const epoch = sessionRequestOf(attempt)?.shareSessionEpoch
  if (epoch === undefined || (epoch === SHARE_SESSION_EPOCH.open && attempt.api === apis.shareFetch)) return
  const what = `${name} sent ${attempt.api.name} to node ${attempt.broker} in session epoch ${epoch}`
  const last = shareConsumer!.lastRequests.get(attempt.broker)
  if (last === undefined || last.error !== undefined || last.codeThatRequires('new-session') !== undefined)
    return `${what}, but has no session`
  const expected = sessionRequestOf(last)!.shareSessionEpoch! + 1
  return epoch === expected || epoch === SHARE_SESSION_EPOCH.close || `${what}; expected ${expected}`
}

/** The consumer raises these itself. */
const OWN_ERRORS = ['API_TIMED_OUT', 'CLOSED', 'AUTHENTICATION_FAILED', 'UNSUPPORTED_VERSION', 'CORRUPT_MESSAGE']

export const shareOutcomes = guarantee('S54 a share consumer reports what happened', {
  statement:
    'A poll of a share consumer reports each final error, and none that a retry can resolve. An acknowledgement succeeds exactly if its leader has accepted it, and fails indefinitely if it may have been stored.',
  source: 'KIP-932; Jepsen, definite and indefinite errors',
  SharePollEnded(_, { client, outcome }) {
    const { problem, reportable } = client.shareConsumer!
    const what = `a poll of ${client.name}`
    if (outcome.kind !== 'failed') return problem === undefined || `${what} did not report ${problem}`
    const { error } = outcome
    const hasCause = OWN_ERRORS.includes(error) || reportable.has(error)
    return hasCause || `${what} failed with ${error}, which it has not received or must retry`
  },
  AcknowledgementEnded(_, fact) {
    const { client, offset, outcome } = fact
    const what = `an acknowledgement of offset ${offset} by ${client.name}`
    const last = client.recent.at(-1)
    const isSent = last?.endedUs === client.nowUs && carries(last, fact)
    const code = isSent ? codeFor(last, fact) : undefined
    if (outcome.kind === 'ok') return code === errorCode.NONE || `${what} succeeded, but its leader has not accepted it`
    const failed = `${what} failed ${outcome.certainty}ly with ${outcome.error}`
    // The failure of a request ends its session, and thereby the acknowledgements that wait behind it.
    if (!isSent) return outcome.certainty === 'definite' || `${failed}, but it was never sent`
    if (code === errorCode.NONE) return `${failed}, but its leader has accepted it`
    const isInDoubt = code === undefined ? last.error!.sent : leavesInDoubt('ShareAcknowledge', code)
    if (isInDoubt === undefined || isInDoubt === (outcome.certainty === 'indefinite')) return true
    return `${failed}, but it ${isInDoubt ? 'may' : 'cannot'} have been stored`
  },
})

type Acknowledged = EventOf<'AcknowledgementEnded'>

function carries(attempt: Attempt, { topicId, partition, offset, acknowledgement }: Acknowledged): boolean {
  const batches = sessionRequestOf(attempt)
    ?.topics.find((topic) => topic.topicId === topicId)
    ?.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.acknowledgementBatches
  return (batches ?? []).some(
    ({ firstOffset, lastOffset, acknowledgeTypes }) =>
      firstOffset <= offset && offset <= lastOffset && acknowledgeTypes.includes(ACKNOWLEDGE_TYPE[acknowledgement]),
  )
}

/** Undefined if the request got no response. */
function codeFor(attempt: Attempt, { topicId, partition }: Acknowledged): number | undefined {
  const response = attempt.response('shareFetch') ?? attempt.response('shareAcknowledge')
  if (response === undefined) return undefined
  const results: readonly { partitionIndex: number; errorCode: number; acknowledgeErrorCode?: number }[] =
    response.responses.find((topic) => topic.topicId === topicId)?.partitions ?? []
  const result = results.find(({ partitionIndex }) => partitionIndex === partition)
  return response.errorCode || (result?.acknowledgeErrorCode ?? result?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR)
}
