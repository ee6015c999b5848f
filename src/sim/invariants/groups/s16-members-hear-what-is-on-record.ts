/**
 * S16 where the coordinator assigns: a member hears its epoch and its partitions as they are on record, for the next coordinator has
 * nothing else to go by. And who asks in an epoch that has passed is told so: others may have what it goes on with. The epoch before
 * counts too, for the answer with the new one may have been lost. Source: KIP-848.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../protocol/messages/68-consumer-group-heartbeat.ts'
import { keysOf } from './assigned-group.ts'
import type { GroupInvariant } from './group-invariant.ts'

export function membersHearWhatIsOnRecord(): GroupInvariant {
  return {
    name: 'S16 members hear what is on record',
    source: 'KIP-848',
    onResponse(judged, response) {
      if (response.request.api !== apis.consumerGroupHeartbeat) return
      const { groupId, memberId, memberEpoch: asked } = response.request.body as ConsumerGroupHeartbeatRequest
      const { errorCode: code, memberEpoch, assignment } = response.body as ConsumerGroupHeartbeatResponse
      const known = judged.known(response, groupId)
      if (code !== errorCode.NONE || asked < 0 || known === undefined) return
      const { records, from } = known
      const states = records.assignedSince(groupId, from).flatMap((group) => group?.members.get(memberId) ?? [])
      const broken = (what: string): void =>
        judged.broken(`${judged.nameOf(response.request.server)} ${what}`, { partition: records.log.name })
      if (asked > 0 && !states.some(({ epoch, previousEpoch }) => epoch === asked || previousEpoch === asked)) {
        broken(`accepted ${memberId} as a member of the group ${groupId} in the stale epoch ${asked}`)
      }
      const told = assignment === null ? undefined : keysOf(assignment.topicPartitions)
      const isOnRecord = states.some(
        ({ epoch, assigned }) => epoch === memberEpoch && (told === undefined || isSame(told, assigned)),
      )
      if (isOnRecord) return
      broken(`sent ${memberId} an assignment for epoch ${memberEpoch} of the group ${groupId} that is not persisted`)
    },
  }
}

function isSame(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  return one.size === other.size && [...one].every((each) => other.has(each))
}
