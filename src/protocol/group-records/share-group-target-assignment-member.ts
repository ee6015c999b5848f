/**
 * ShareGroupTargetAssignmentMember (type 13): a member's part of the target assignment.
 *
 * The value has version 0 only.
 */

import { array, message, string, uuid } from '../schema.ts'

/** The key's schema. */
export const shareGroupTargetAssignmentMemberKey = message(
  { name: 'ShareGroupTargetAssignmentMemberKey', apiKey: 13, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
    memberId: string({ versions: '0' }),
  },
)

/** The value's schema. */
export const shareGroupTargetAssignmentMemberValue = message(
  { name: 'ShareGroupTargetAssignmentMemberValue', apiKey: 13, versions: '0', flexible: '0+' },
  {
    topicPartitions: array(
      {
        topicId: uuid({ versions: '0+' }),
        partitions: array('int32', { versions: '0+' }),
      },
      { versions: '0+' },
    ),
  },
)
