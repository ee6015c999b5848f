/**
 * ShareGroupDescribe (key 77), version 1: returns share groups with the assignment of each member. A group is denied as a whole if
 * the client may not describe one of its assigned topics.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Access } from '../authorization/access.ts'
import { named } from '../groups/consumer/group-description.ts'
import { SIMPLE_ASSIGNOR } from '../groups/share/simple-assignor.ts'
import { denialOf } from './needs.ts'
import { limitRepeats } from './repeats.ts'
import { handler, type Services } from './services.ts'
import { isShareProtocolEnabled, shareGroupsOf } from './share-protocol.ts'

const needs = { perResource: ['Group:Describe', 'Topic:Describe'] } as const

export const handleShareGroupDescribe = handler(
  apis.shareGroupDescribe,
  needs,
  (services, { access }, request, answer) => {
    const groups = request.groupIds.filter(limitRepeats()).map((groupId) => {
      const group = describeGroup(services, access, groupId)
      const isAsked = request.includeAuthorizedOperations && group.errorCode === errorCode.NONE
      return isAsked ? { authorizedOperations: access.operationsOn('Group', groupId), ...group } : group
    })
    answer({ throttleTimeMs: 0, groups })
  },
)

function describeGroup(services: Services, access: Access<(typeof needs.perResource)[number]>, groupId: string) {
  const unknown = { groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] }
  if (!isShareProtocolEnabled(services)) return { ...unknown, errorCode: errorCode.UNSUPPORTED_VERSION }
  if (!access.allows('Group:Describe', groupId)) return { ...unknown, errorCode: errorCode.GROUP_AUTHORIZATION_FAILED }
  const shares = shareGroupsOf(services, groupId)
  if (typeof shares === 'number') return { ...unknown, errorCode: shares }
  const group = shares.get(groupId)
  if (group === undefined)
    return { ...unknown, errorCode: errorCode.GROUP_ID_NOT_FOUND, errorMessage: shares.notFoundMessage(groupId) }
  const members = Array.from(
    group.members.values(),
    ({ id, rackId, epoch, clientId, clientHost, topics, assigned }) => ({
      memberId: id,
      rackId,
      memberEpoch: epoch,
      clientId,
      clientHost,
      subscribedTopicNames: topics,
      assignment: { topicPartitions: named(assigned, services.image) },
    }),
  )
  const assigned = members.flatMap(({ assignment }) => assignment.topicPartitions)
  if (assigned.some(({ topicName }) => !access.allows('Topic:Describe', topicName)))
    return { ...unknown, ...denialOf('Topic:Describe') }
  return {
    groupId,
    errorCode: errorCode.NONE,
    groupState: group.stateName,
    groupEpoch: group.epoch,
    assignmentEpoch: group.targetEpoch,
    assignorName: SIMPLE_ASSIGNOR,
    members,
  }
}
