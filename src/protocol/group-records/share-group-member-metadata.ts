/**
 * ShareGroupMemberMetadata (type 10): a member's client and subscription.
 *
 * The value has version 0 only.
 */

import { array, message, string } from '../schema.ts'

/** The key's schema. */
export const shareGroupMemberMetadataKey = message(
  { name: 'ShareGroupMemberMetadataKey', apiKey: 10, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
    memberId: string({ versions: '0' }),
  },
)

/** The value's schema. */
export const shareGroupMemberMetadataValue = message(
  { name: 'ShareGroupMemberMetadataValue', apiKey: 10, versions: '0', flexible: '0+' },
  {
    rackId: string({ versions: '0+', nullable: '0+' }),
    clientId: string({ versions: '0+' }),
    clientHost: string({ versions: '0+' }),
    subscribedTopicNames: array('string', { versions: '0+' }),
  },
)
