/**
 * S16: who is out of a group is told so. A member of an earlier generation, and one whose place another has taken, would go on with
 * partitions that others have by now. Sources: KIP-345, KAFKA-14639.
 *
 * While a coordinator loads it answers every heartbeat as if all were well, as Kafka does. So heartbeats are judged once it has let
 * somebody join or sync since it leads.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { HeartbeatRequest } from '../../../protocol/messages/12-heartbeat.ts'
import type { GroupInvariant } from './group-invariant.ts'
import { whyNoMember } from './why-no-member.ts'

export function onlyMembersAreAnsweredAsMembers(): GroupInvariant {
  /** The leader epoch in which a node had loaded a partition, by both. */
  const loaded = new Map<string, number>()
  return {
    name: 'S16 only members are answered as members',
    source: 'KIP-345; KAFKA-14639',
    onResponse(judged, response) {
      const { api, server } = response.request
      if (api !== apis.heartbeat && api !== apis.syncGroup && api !== apis.joinGroup) return
      const { errorCode: code } = response.body as { readonly errorCode: number }
      // All three have the group in common, and those two that members send the rest.
      const { groupId, ...member } = response.request.body as HeartbeatRequest
      const known = judged.known(response, groupId)
      if (code !== errorCode.NONE || known === undefined) return
      const { leaderEpoch, records } = known
      const place = `${server}/${records.log.name}`
      if (api !== apis.heartbeat) loaded.set(place, leaderEpoch)
      if (api === apis.joinGroup || loaded.get(place) !== leaderEpoch) return
      const problem = whyNoMember(known, groupId, member)
      if (problem === undefined) return
      judged.broken(
        `${judged.nameOf(server)} accepted ${member.memberId} as a member of the group ${groupId}, but ${problem}`,
        { partition: records.log.name },
      )
    },
  }
}
