/**
 * LeaveGroup (key 13), versions 0 to 5: classic members leave, or an administrator removes members of either protocol.
 *
 * Up to version 2 the request names one member, and its error is the error of the response.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { LeaveAnswer } from '../groups/classic/group-events.ts'
import { takeLeave } from '../groups/protocol-change.ts'
import type { Denial } from './needs.ts'
import { handler } from './services.ts'

/** The first version that names several members. */
const SEVERAL_SINCE = 3

const needs = { required: ['Group:Read'], denied: ({ errorCode: code }: Denial) => ({ errorCode: code }) } as const

export const handleLeaveGroup = handler(apis.leaveGroup, needs, ({ groups }, { apiVersion }, request, answer) => {
  const { groupId, memberId } = request
  const refuse = (code: ErrorCode): void => answer({ errorCode: code })
  if (groupId === '') return refuse(errorCode.INVALID_GROUP_ID)
  const shard = groups.shardOf(groupId)
  if (typeof shard === 'number') return refuse(shard)
  const isOne = apiVersion < SEVERAL_SINCE
  const names = isOne
    ? [{ memberId, instanceId: null }]
    : request.members.map(({ groupInstanceId: instanceId, ...member }) => ({ ...member, instanceId }))
  const answered = ({ error, members }: LeaveAnswer): void => {
    if (isOne) return refuse(error === errorCode.NONE ? (members[0]?.error ?? error) : error)
    answer({
      errorCode: error,
      members: members.map(({ memberId: id, instanceId, error: code }) => ({
        memberId: id,
        groupInstanceId: instanceId,
        errorCode: code,
      })),
    })
  }
  takeLeave(shard, groupId, names, answered)
})
