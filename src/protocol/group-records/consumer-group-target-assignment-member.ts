/**
 * ConsumerGroupTargetAssignmentMember (type 7): a member's target assignment.
 *
 * The value has version 0 only.
 */

import { array, message, string, uuid } from '../schema.ts'

/** The key's schema. */
export const consumerGroupTargetAssignmentMemberKey = message(
  { name: 'ConsumerGroupTargetAssignmentMemberKey', apiKey: 7, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
    memberId: string({ versions: '0' }),
  },
)

const topicPartition = {
  topicId: uuid({ versions: '0+' }),
  partitions: array('int32', { versions: '0+' }),
}

/** The value's schema. */
export const consumerGroupTargetAssignmentMemberValue = message(
  { name: 'ConsumerGroupTargetAssignmentMemberValue', apiKey: 7, versions: '0', flexible: '0+' },
  {
    topicPartitions: array(topicPartition, { versions: '0+' }),
  },
)
