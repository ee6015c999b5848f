/**
 * ConsumerGroupMetadata (type 3): the epoch of a group of the new protocol. A tombstone deletes the group.
 *
 * The value has version 0 only.
 */

import { hash64, int32, message, string } from '../schema.ts'

/** The key's schema. */
export const consumerGroupMetadataKey = message(
  { name: 'ConsumerGroupMetadataKey', apiKey: 3, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
  },
)

/**
 * The value's schema. The hash covers the subscribed topics and detects changes to them. Each implementation has its
 * own hash function, so a coordinator that takes over from another implementation bumps the epoch once (KIP-1101).
 */
export const consumerGroupMetadataValue = message(
  { name: 'ConsumerGroupMetadataValue', apiKey: 3, versions: '0', flexible: '0+' },
  {
    epoch: int32({ versions: '0+' }),
    metadataHash: hash64({ versions: '0+', tagged: '0+', tag: 0 }),
  },
)
