/**
 * ConsumerGroupTargetAssignmentMetadata (type 6): the group epoch for which the target assignment was computed.
 *
 * The value has version 0 only.
 */

import { int32, message, string } from '../schema.ts'

/** The key's schema. */
export const consumerGroupTargetAssignmentMetadataKey = message(
  { name: 'ConsumerGroupTargetAssignmentMetadataKey', apiKey: 6, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
  },
)

/** The value's schema. */
export const consumerGroupTargetAssignmentMetadataValue = message(
  { name: 'ConsumerGroupTargetAssignmentMetadataValue', apiKey: 6, versions: '0', flexible: '0+' },
  {
    assignmentEpoch: int32({ versions: '0+' }),
  },
)
