/**
 * DeleteShareGroupOffsets (key 92), version 0: deletes the state that a share group without members has for some topics. If the group
 * subscribes to them again, it starts as `share.auto.offset.reset` says.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import { handler } from './services.ts'
import { deniedChange, readableTopic, refusedChange } from './share-offset-changes.ts'
import { errorFields, shareGroupsOf } from './share-protocol.ts'

const needs = { required: ['Group:Delete'], perResource: ['Topic:Read'], denied: deniedChange } as const

export const handleDeleteShareGroupOffsets = handler(
  apis.deleteShareGroupOffsets,
  needs,
  (services, { access }, { groupId, topics }, answer) => {
    const shares = shareGroupsOf(services, groupId)
    if (typeof shares === 'number') return answer(refusedChange(shares))
    const checked = topics.map(({ topicName }) => ({ topicName, ...readableTopic(services, access, topicName) }))
    const topicIds = checked.filter(({ problem }) => problem === undefined).map(({ topicId }) => topicId)
    shares.states.deleteTopics(groupId, topicIds, (error, failures) => {
      if (error !== errorCode.NONE) return answer(refusedChange(error, shares.notFoundMessage(groupId)))
      const responses = checked.map(({ topicName, topicId, problem }) => {
        const failure = failures?.get(topicId)
        return failure === errorCode.UNKNOWN_TOPIC_OR_PARTITION
          ? { topicName, topicId: ZERO_UUID, ...errorFields(failure, 'The group has no offsets for this topic.') }
          : { topicName, topicId, ...errorFields(problem ?? failure ?? errorCode.NONE) }
      })
      answer({ throttleTimeMs: 0, errorCode: error, responses })
    })
  },
)
