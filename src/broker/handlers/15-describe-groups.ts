/**
 * DescribeGroups (key 15), versions 0 to 6: returns classic groups with their members.
 *
 * A group that does not exist or is a consumer group (KIP-848) has the state Dead. From version 6 it also gets
 * GROUP_ID_NOT_FOUND (KIP-1043).
 */

import { apis } from '../../protocol/apis.ts'
import { NO_AUTHORIZED_OPERATIONS } from '../../protocol/authorized-operations.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { DescribeGroupsResponseInput } from '../../protocol/messages/15-describe-groups.ts'
import { describeGroup } from '../groups/classic/group-description.ts'
import { shortened } from '../groups/members/shortened.ts'
import { limitRepeats } from './repeats.ts'
import { type AuthorizedContext, handler, type Services } from './services.ts'

/** The first version that returns GROUP_ID_NOT_FOUND. */
const NOT_FOUND_SINCE = 6

type Described = DescribeGroupsResponseInput['groups'][number]

const needs = { perResource: ['Group:Describe'] } as const

export const handleDescribeGroups = handler(apis.describeGroups, needs, (services, context, request, answer) => {
  const groups = request.groups.filter(limitRepeats()).map((groupId) => {
    const group = describeRequestedGroup(services, context, groupId)
    const isAsked = request.includeAuthorizedOperations && group.errorCode === errorCode.NONE
    return {
      ...group,
      authorizedOperations: isAsked ? context.access.operationsOn('Group', groupId) : NO_AUTHORIZED_OPERATIONS,
    }
  })
  answer({ groups })
})

function describeRequestedGroup(
  { groups }: Services,
  { apiVersion, access }: AuthorizedContext<'Group:Describe'>,
  groupId: string,
): Described {
  const unknown = { groupId, groupState: '', protocolType: '', protocolData: '', members: [] }
  if (!access.allows('Group:Describe', groupId)) return { ...unknown, errorCode: errorCode.GROUP_AUTHORIZATION_FAILED }
  const shard = groups.shardOf(groupId)
  if (typeof shard === 'number') return { ...unknown, errorCode: shard }
  const group = shard.classic.get(groupId)
  if (group !== undefined) return { groupId, errorCode: errorCode.NONE, ...describeGroup(group) }
  const isNew = shard.consumers.has(groupId) || shard.shares.has(groupId)
  if (shard.has(groupId) && !isNew) return { ...unknown, errorCode: errorCode.NONE, groupState: 'Empty' }
  const hasNotFound = apiVersion >= NOT_FOUND_SINCE
  const errorMessage = `Group ${shortened(groupId)} ${isNew ? 'is not a classic group.' : 'not found.'}`
  const notFound = { errorCode: errorCode.GROUP_ID_NOT_FOUND, errorMessage }
  return { ...unknown, groupState: 'Dead', ...(hasNotFound ? notFound : { errorCode: errorCode.NONE }) }
}
