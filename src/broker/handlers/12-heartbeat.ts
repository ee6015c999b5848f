/**
 * Heartbeat (key 12), versions 0 to 4: keeps the session of a classic member alive, and tells it whether it must
 * rejoin.
 *
 * As in Kafka, a heartbeat succeeds while the group is loading, because it cannot be validated yet.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { takeClassicHeartbeat } from '../groups/protocol-change.ts'
import { handler } from './services.ts'

const needs = { required: ['Group:Read'] } as const

export const handleHeartbeat = handler(apis.heartbeat, needs, ({ groups }, _context, request, answer) => {
  const { groupId, memberId, groupInstanceId: instanceId, generationId: generation } = request
  if (groupId === '') return answer({ errorCode: errorCode.INVALID_GROUP_ID })
  const shard = groups.shardOf(groupId)
  if (typeof shard === 'number') {
    return answer({ errorCode: shard === errorCode.COORDINATOR_LOAD_IN_PROGRESS ? errorCode.NONE : shard })
  }
  takeClassicHeartbeat(shard, groupId, { memberId, instanceId, generation }, ({ error }) =>
    answer({ errorCode: error }),
  )
})
