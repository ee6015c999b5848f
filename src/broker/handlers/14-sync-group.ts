/**
 * SyncGroup (key 14), versions 0 to 5: the leader of a classic group submits the assignment, and each member gets its
 * part once the assignment is committed.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { SyncGroupRequest } from '../../protocol/messages/14-sync-group.ts'
import { takeSync } from '../groups/protocol-change.ts'
import type { Denial } from './needs.ts'
import { handler } from './services.ts'

/** The first version that must name the protocol. KIP-559. */
const NAMES_PROTOCOL_SINCE = 5

const needs = {
  required: ['Group:Read'],
  denied: ({ errorCode: code }: Denial, request: SyncGroupRequest, apiVersion: number) =>
    failure(lacksProtocol(request, apiVersion) ? errorCode.INCONSISTENT_GROUP_PROTOCOL : code),
} as const

export const handleSyncGroup = handler(apis.syncGroup, needs, ({ groups }, { apiVersion }, request, answer) => {
  const { groupId, memberId, groupInstanceId: instanceId, generationId: generation } = request
  const { protocolType, protocolName: protocol } = request
  const refuse = (code: ErrorCode): void => answer(failure(code))
  if (lacksProtocol(request, apiVersion)) return refuse(errorCode.INCONSISTENT_GROUP_PROTOCOL)
  if (groupId === '') return refuse(errorCode.INVALID_GROUP_ID)
  const shard = groups.shardOf(groupId)
  // Java's consumer fails if SyncGroup returns this error. Kafka 3's coordinator replaces it too; that of 4.4 does not.
  if (shard === errorCode.COORDINATOR_LOAD_IN_PROGRESS) return refuse(errorCode.REBALANCE_IN_PROGRESS)
  if (typeof shard === 'number') return refuse(shard)
  const assignments = new Map(request.assignments.map((each) => [each.memberId, each.assignment]))
  const asked = { memberId, instanceId, generation, protocolType, protocol, assignments }
  takeSync(shard, groupId, asked, (synced) => {
    const { error, assignment } = synced
    answer({ errorCode: error, protocolType: synced.protocolType, protocolName: synced.protocol, assignment })
  })
})

function lacksProtocol({ protocolType, protocolName }: SyncGroupRequest, apiVersion: number): boolean {
  return apiVersion >= NAMES_PROTOCOL_SINCE && (protocolType === null || protocolName === null)
}

function failure(code: ErrorCode) {
  return { errorCode: code, assignment: new Uint8Array(0) }
}
