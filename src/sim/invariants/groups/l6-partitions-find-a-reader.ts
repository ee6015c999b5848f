/**
 * L6 where the coordinator assigns: whatever members read has a reader soon. While members make themselves heard, no partition stays with
 * nobody, or with one who is away or is to give it back, for longer than others may take: to be missed, to give back what is another's,
 * and to have that put on record. Each change of the group begins the time anew, as a new coordinator does. Source: KIP-848.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../protocol/messages/68-consumer-group-heartbeat.ts'
import { type AssignedGroup, AWAY_EPOCH } from './assigned-group.ts'
import type { GroupInvariant, GroupJudged } from './group-invariant.ts'

interface Unread {
  readonly group: AssignedGroup
  readonly leaderEpoch: number
  readonly sinceUs: number
}

export function partitionsFindAReader(): GroupInvariant {
  const waiting = new Map<string, Unread>()
  return {
    name: 'L6 partitions find a reader',
    source: 'KIP-848',
    onResponse(judged, response) {
      const { api, server } = response.request
      if (api !== apis.consumerGroupHeartbeat) return
      const { groupId } = response.request.body as ConsumerGroupHeartbeatRequest
      const known = judged.known(response, groupId)
      const isRefused = (response.body as ConsumerGroupHeartbeatResponse).errorCode !== errorCode.NONE
      if (isRefused || known === undefined) return
      const { leaderEpoch, records } = known
      const group = records.assignedSince(groupId, 0).at(-1)
      const partition = group === undefined ? undefined : unreadIn(judged, group)
      if (group === undefined || partition === undefined) return void waiting.delete(groupId)
      const { nowUs, quietSinceUs, slackUs, setting } = judged.obliged(server)
      const unread = waiting.get(groupId)
      if (unread?.group !== group || unread.leaderEpoch !== leaderEpoch) {
        waiting.set(groupId, { group, leaderEpoch, sinceUs: nowUs() })
        return
      }
      const waitedUs = nowUs() - Math.max(unread.sinceUs, quietSinceUs())
      const rebalanceMs = Math.max(...[...group.members.values()].map((member) => member.rebalanceTimeoutMs))
      const boundMs = rebalanceMs + setting('group.consumer.session.timeout.ms') + setting('offsets.commit.timeout.ms')
      if (waitedUs <= boundMs * 1000 + slackUs) return
      judged.late(
        `no member of the group ${groupId} has owned ${partition} for ${Math.round(waitedUs / 1000)} ms, although members subscribe to it`,
      )
    },
  }
}

/** A partition of a topic that somebody reads, and nobody has to read. */
function unreadIn(judged: GroupJudged, { members }: AssignedGroup): string | undefined {
  const present = [...members.values()].filter(({ epoch }) => epoch !== AWAY_EPOCH)
  const topics = new Set(present.flatMap((member) => member.topics))
  for (const topic of topics) {
    const at = judged.partitionsOf(topic).findIndex((key) => !present.some(({ assigned }) => assigned.has(key)))
    if (at >= 0) return `${topic}-${at}`
  }
  return undefined
}
