/**
 * ShareGroupMetadata (type 11): the epoch of a share group. A tombstone deletes the group.
 *
 * The value has version 0 only.
 */

import { hash64, int32, message, string } from '../schema.ts'

/** The key's schema. */
export const shareGroupMetadataKey = message(
  { name: 'ShareGroupMetadataKey', apiKey: 11, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
  },
)

/** The value's schema. */
export const shareGroupMetadataValue = message(
  { name: 'ShareGroupMetadataValue', apiKey: 11, versions: '0', flexible: '0+' },
  {
    epoch: int32({ versions: '0+' }),
    metadataHash: hash64({ versions: '0+' }),
  },
)
