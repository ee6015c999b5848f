/**
 * AlterShareGroupOffsets (key 91), version 0: sets start offsets of a share group that has no members, and creates the group if it
 * does not exist. If a partition is named twice, the last offset wins. If a share coordinator fails, all partitions of the topic
 * have its error, although some may have changed.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { partitionKey } from '../groups/consumer/assignment.ts'
import type { StartOffset } from '../groups/share/state-changes.ts'
import { handler } from './services.ts'
import { deniedChange, readableTopic, refusedChange } from './share-offset-changes.ts'
import { errorFields, shareGroupsOf } from './share-protocol.ts'

const needs = { required: ['Group:Read'], perResource: ['Topic:Read'], denied: deniedChange } as const

export const handleAlterShareGroupOffsets = handler(
  apis.alterShareGroupOffsets,
  needs,
  (services, { access }, { groupId, topics }, answer) => {
    const shares = shareGroupsOf(services, groupId)
    if (typeof shares === 'number') return answer(refusedChange(shares))
    const offsets = new Map<string, StartOffset>()
    const checked = topics.map(({ topicName, partitions }) => {
      const { topicId, partitionCount, problem } = readableTopic(services, access, topicName)
      const results = partitions.map(({ partitionIndex: partition, startOffset }) => {
        const exists = partition >= 0 && partition < partitionCount
        if (exists) offsets.set(partitionKey(topicId, partition), { topicId, partition, startOffset })
        return { partition, problem: exists ? undefined : (problem ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION) }
      })
      return { topicName, topicId, results }
    })
    shares.states.reset(groupId, [...offsets.values()], (error, failures) => {
      if (error !== errorCode.NONE) return answer(refusedChange(error, shares.notFoundMessage(groupId)))
      const responses = checked.map(({ topicName, topicId, results }) => ({
        topicName,
        topicId,
        partitions: results.map(({ partition, problem }) => ({
          partitionIndex: partition,
          ...errorFields(problem ?? failures?.get(topicId) ?? errorCode.NONE),
        })),
      }))
      answer({ throttleTimeMs: 0, errorCode: error, responses })
    })
  },
)
