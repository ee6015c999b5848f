/**
 * ShareGroupCurrentMemberAssignment (type 14): a member's epoch and partitions.
 *
 * The value has version 0 only.
 */

import { array, int8, int32, message, string, uuid } from '../schema.ts'

/** The key's schema. */
export const shareGroupCurrentMemberAssignmentKey = message(
  { name: 'ShareGroupCurrentMemberAssignmentKey', apiKey: 14, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
    memberId: string({ versions: '0' }),
  },
)

const topicPartitions = {
  topicId: uuid({ versions: '0+' }),
  partitions: array('int32', { versions: '0+' }),
}

/** The value's schema. */
export const shareGroupCurrentMemberAssignmentValue = message(
  { name: 'ShareGroupCurrentMemberAssignmentValue', apiKey: 14, versions: '0', flexible: '0+' },
  {
    memberEpoch: int32({ versions: '0+' }),
    previousMemberEpoch: int32({ versions: '0+' }),
    state: int8({ versions: '0+' }),
    assignedPartitions: array(topicPartitions, { versions: '0+' }),
  },
)
