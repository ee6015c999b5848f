/**
 * SyncGroup (key 14), versions 0 to 5: the leader of a classic group submits the assignment, and each member gets its
 * part once the assignment is committed.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { takeSync } from '../groups/protocol-change.ts'
import { handler } from './services.ts'

/** The first version that must name the protocol. KIP-559. */
const NAMES_PROTOCOL_SINCE = 5

const needs = { required: ['Group:Read'] } as const

export const handleSyncGroup = handler(apis.syncGroup, needs, ({ groups }, { apiVersion }, request, answer) => {
  const { groupId, memberId, groupInstanceId: instanceId, generationId: generation } = request
  const { protocolType, protocolName: protocol } = request
  const refuse = (code: ErrorCode): void => answer({ errorCode: code, assignment: new Uint8Array(0) })
  if (apiVersion >= NAMES_PROTOCOL_SINCE && (protocolType === null || protocol === null)) {
    return refuse(errorCode.INCONSISTENT_GROUP_PROTOCOL)
  }
  if (groupId === '') return refuse(errorCode.INVALID_GROUP_ID)
  const shard = groups.shardOf(groupId)
  if (typeof shard === 'number') return refuse(shard)
  const assignments = new Map(request.assignments.map((each) => [each.memberId, each.assignment]))
  const asked = { memberId, instanceId, generation, protocolType, protocol, assignments }
  takeSync(shard, groupId, asked, (synced) => {
    const { error, assignment } = synced
    answer({ errorCode: error, protocolType: synced.protocolType, protocolName: synced.protocol, assignment })
  })
})
