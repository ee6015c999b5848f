/**
 * ShareGroupTargetAssignmentMetadata (type 12): the group epoch that the target assignment was computed for.
 *
 * The value has version 0 only.
 */

import { int32, int64, message, string } from '../schema.ts'

/** The key's schema. */
export const shareGroupTargetAssignmentMetadataKey = message(
  { name: 'ShareGroupTargetAssignmentMetadataKey', apiKey: 12, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
  },
)

/** The value's schema. */
export const shareGroupTargetAssignmentMetadataValue = message(
  { name: 'ShareGroupTargetAssignmentMetadataValue', apiKey: 12, versions: '0', flexible: '0+' },
  {
    assignmentEpoch: int32({ versions: '0+' }),
    assignmentTimestamp: int64({ versions: '0+', tagged: '0+', tag: 0, default: 0, ignorable: true }),
  },
)
