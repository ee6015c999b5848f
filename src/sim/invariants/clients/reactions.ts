/** The reactions to errors that outlast a call: joining a group again, and stopping. `protocol/client-reactions.ts` has the table. */

import { type Api, apis } from '../../../protocol/apis.ts'
import type { Client } from '../../model/clients/client.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { ROUNDING_MS } from './timing.ts'

const OF_MEMBERSHIP: readonly Api[] = [apis.joinGroup, apis.syncGroup, apis.heartbeat, apis.consumerGroupHeartbeat]

export const rejoins = protocolRule('S53 members rejoin as their errors require', {
  statement:
    'A group consumer that is polled joins again if its group rebalances or has removed it, with the member id that the error calls for. It reports a refused join first, and no error that a join resolves. A heartbeat after a failed one has all fields.',
  source: 'KIP-62, KIP-394, KIP-848',
  CallStarted(_, { client: { name, member }, call: { api } }) {
    if (member?.problem === undefined || api !== apis.joinGroup) return
    return `${name} joined again, but has not reported ${member.problem}`
  },
  AttemptSent(_, { client: { name, member }, attempt }) {
    if (member === undefined) return
    const heartbeat = attempt.request('consumerGroupHeartbeat')
    if (heartbeat !== undefined && member.isHeartbeatInDoubt && !attempt.isLeave) {
      const isWhole = heartbeat.topicPartitions && heartbeat.rebalanceTimeoutMs === member.settings.maxPollIntervalMs
      return isWhole ? true : `${name} left fields out of a heartbeat, although the one before it has failed`
    }
    const sent = attempt.request('joinGroup')?.memberId
    const { nextMemberId = sent, mayHaveLeft } = member
    if (sent === undefined || mayHaveLeft) return
    return sent === nextMemberId || `${name} joined with the member id "${sent}"; expected "${nextMemberId}"`
  },
  MemberPollEnded(_, { client, outcome }) {
    const { name, member } = client
    if (outcome.kind === 'failed') return checkFailure(client, outcome.error)
    if (outcome.kind !== 'records' || outcome.records.length > 0 || member!.isLeaving) return
    const unreported = member!.problem ?? member!.stoppedBy
    return unreported === undefined ? checkRejoin(client) : `a poll of ${name} did not report ${unreported}`
  },
})

/** A poll also reports the errors of the member's consumer, which is another client. */
function checkFailure(client: Client, error: string): Outcome {
  const { problem, fetchError, resolvable } = client.member!
  const lacksCause =
    error === 'CLOSED' ? !client.isClosed : error === 'FENCED_INSTANCE_ID' && !client.hasReceived(error)
  if (lacksCause) return `a poll of ${client.name} failed with ${error} without a cause`
  return (
    error === problem ||
    error === fetchError ||
    !resolvable.has(error) ||
    `a poll of ${client.name} failed with ${error}, which a join resolves`
  )
}

function checkRejoin(client: Client): Outcome {
  const { name, member, calls, isBusy, settings, activeUs } = client
  const { session, waitingSinceUs } = member!
  if (calls.size > 0 || isBusy) return
  // A member with a pattern waits for metadata before it joins.
  if (session?.rejoinCause !== undefined && member!.settings.pattern === null)
    return `${name} polled after ${session.rejoinCause}, but did not rejoin`
  if (session !== undefined && session.rejoinCause === undefined) return true
  const ms = client.ranForMs(waitingSinceUs, activeUs)
  return ms <= settings.retryBackoffMaxMs + ROUNDING_MS || `${name} is polled, but has not tried to join for ${ms} ms`
}

export const fatalErrors = protocolRule('S50 clients stop after a fatal error', {
  statement:
    'After a fatal error, a transactional producer starts no call and sends no records, and a member does not join again.',
  source: 'KIP-98, KIP-345',
  CallStarted(_, { client, call: { api } }) {
    const { name, member } = client
    // A producer only validates a creation, to finish its lookup of an unknown topic.
    if (member === undefined) return api === apis.createTopics ? undefined : checkProducer(client, api)
    if (!OF_MEMBERSHIP.includes(api) || member.isLeaving) return
    return member.stoppedBy === undefined || `${name} sent ${api.name} after ${member.stoppedBy}`
  },
  AttemptStarted: (_, { client, attempt: { api } }) => (api === apis.produce ? checkProducer(client, api) : undefined),
})

function checkProducer({ name, producer, nowUs }: Client, api: Api): Outcome {
  if (!producer?.isTransactional) return
  const { stopped } = producer
  // Another response that arrives at the same time may be handled first.
  return stopped === undefined || stopped.atUs === nowUs || `${name} sent ${api.name} after ${stopped.error}`
}
