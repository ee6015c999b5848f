/**
 * ConsumerGroupCurrentMemberAssignment (type 8): a member's epoch, its partitions, and those that it must revoke.
 *
 * The value has version 0 only.
 */

import { array, int8, int32, message, string, uuid } from '../schema.ts'

/** The key's schema. */
export const consumerGroupCurrentMemberAssignmentKey = message(
  { name: 'ConsumerGroupCurrentMemberAssignmentKey', apiKey: 8, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
    memberId: string({ versions: '0' }),
  },
)

const topicPartitions = {
  topicId: uuid({ versions: '0+' }),
  partitions: array('int32', { versions: '0+' }),
  // The member epoch at which each partition was assigned. Without them, Kafka assumes the current epoch.
  assignmentEpochs: array('int32', { versions: '0+', nullable: '0+', tagged: '0+', tag: 0 }),
}

/** The value's schema. `state`: see `memberStates` of the groups. */
export const consumerGroupCurrentMemberAssignmentValue = message(
  { name: 'ConsumerGroupCurrentMemberAssignmentValue', apiKey: 8, versions: '0', flexible: '0+' },
  {
    memberEpoch: int32({ versions: '0+' }),
    previousMemberEpoch: int32({ versions: '0+' }),
    state: int8({ versions: '0+' }),
    assignedPartitions: array(topicPartitions, { versions: '0+' }),
    partitionsPendingRevocation: array(topicPartitions, { versions: '0+' }),
  },
)
