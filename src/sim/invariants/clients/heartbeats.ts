import { apis } from '../../../protocol/apis.ts'
import type { Client } from '../../model/clients/client.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { elapsedMs, ROUNDING_MS } from './timing.ts'

export const heartbeats = protocolRule('S53 members keep their sessions', {
  statement:
    'A group consumer sends heartbeats at its interval for as long as its application polls. It rejoins if the group rebalances, and leaves or rejoins only for a cause.',
  source: 'KIP-62, KIP-345, KIP-848',
  on: {
    ClientTick(_, { client }) {
      const { member, name, calls, isClosed } = client
      if (member?.session === undefined || member.isLeaving || member.mayHaveLeft || calls.size > 0 || isClosed) return
      // A classic member matches its pattern against fresh metadata before it sends JoinGroup.
      if (member.joined !== undefined && member.settings.pattern !== null && hasCauseToJoin(client)) return
      const { heartbeatUs, intervalMs } = member.session
      const ms = client.ranForMs(heartbeatUs)
      return (
        ms <= intervalMs + ROUNDING_MS ||
        `${name} has sent no heartbeat for ${ms} ms, but its interval is ${intervalMs} ms`
      )
    },
    CallStarted(_, { client, call: { api } }) {
      const { member, name } = client
      if (api === apis.joinGroup && member?.isLeaving)
        return `${name} joined ${member.settings.groupId} while it was leaving`
      if (member?.session === undefined) return
      if (api === apis.joinGroup)
        return hasCauseToJoin(client) || `${name} rejoined ${member.settings.groupId} without a cause`
      if (api === apis.leaveGroup) return checkLeave(client)
      if (api !== apis.heartbeat || member.poll !== undefined) return
      const ms = elapsedMs(client, member.polledUs)
      return ms <= member.settings.maxPollIntervalMs || `${name} sent a heartbeat ${ms} ms after its last poll`
    },
    MemberPollEnded(_, { client: { member, name, calls, isBusy }, outcome }) {
      if (outcome.kind !== 'records' || outcome.records.length > 0 || calls.size > 0 || isBusy) return
      const isWaiting = member!.isLeaving || member!.settings.pattern !== null
      return (
        !member!.session?.mustRejoin || isWaiting || `${name} polled after REBALANCE_IN_PROGRESS, but did not rejoin`
      )
    },
  },
})

function hasCauseToJoin({ member, failedUs, leaders }: Client): boolean {
  const { joinStartedUs, mayHaveLeft, revokedUs, settings, session } = member!
  // An eager member revokes because it rejoins, and a cooperative one rejoins because it has revoked.
  const hasRevoked = !settings.assignors.includes('range') && revokedUs >= joinStartedUs
  return (
    mayHaveLeft ||
    hasRevoked ||
    failedUs >= session!.sinceUs ||
    leaders.topicsChangedUs >= joinStartedUs ||
    member!.joined!.skipAssignment
  )
}

function checkLeave({ name, member }: Client): Outcome {
  const { settings, isLeaving, mayHaveLeft } = member!
  if (settings.groupInstanceId !== null) return `${name} left ${settings.groupId}, although it is a static member`
  return isLeaving || mayHaveLeft || `${name} left ${settings.groupId}, although its application polls`
}
