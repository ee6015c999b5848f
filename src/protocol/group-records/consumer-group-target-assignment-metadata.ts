/**
 * ConsumerGroupTargetAssignmentMetadata (type 6): the group epoch for which the target assignment was computed.
 *
 * The value has version 0 only.
 */

import { int32, int64, message, string } from '../schema.ts'

/** The key's schema. */
export const consumerGroupTargetAssignmentMetadataKey = message(
  { name: 'ConsumerGroupTargetAssignmentMetadataKey', apiKey: 6, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
  },
)

/** The value's schema. `assignmentTimestamp` is 0 if the time is unknown (KIP-1263). */
export const consumerGroupTargetAssignmentMetadataValue = message(
  { name: 'ConsumerGroupTargetAssignmentMetadataValue', apiKey: 6, versions: '0', flexible: '0+' },
  {
    assignmentEpoch: int32({ versions: '0+' }),
    assignmentTimestamp: int64({ versions: '0+', tagged: '0+', tag: 0, default: 0, ignorable: true }),
  },
)
