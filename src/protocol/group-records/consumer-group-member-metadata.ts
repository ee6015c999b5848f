/**
 * ConsumerGroupMemberMetadata (type 5): a member of the new protocol and its subscription. A tombstone means that it
 * left.
 *
 * The value has version 0 only.
 */

import { array, bytes, int32, message, string, struct } from '../schema.ts'

/** The key's schema. */
export const consumerGroupMemberMetadataKey = message(
  { name: 'ConsumerGroupMemberMetadataKey', apiKey: 5, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
    memberId: string({ versions: '0' }),
  },
)

const classicProtocol = {
  name: string({ versions: '0+' }),
  metadata: bytes({ versions: '0+' }),
}

/** The extra metadata of a member that uses the classic protocol. */
const classicMemberMetadata = {
  sessionTimeoutMs: int32({ versions: '0+' }),
  supportedProtocols: array(classicProtocol, { versions: '0+' }),
}

/**
 * The value's schema. `classicMemberMetadata` must be an explicit null for a member of the new protocol; its default is
 * not null.
 */
export const consumerGroupMemberMetadataValue = message(
  { name: 'ConsumerGroupMemberMetadataValue', apiKey: 5, versions: '0', flexible: '0+' },
  {
    instanceId: string({ versions: '0+', nullable: '0+' }),
    rackId: string({ versions: '0+', nullable: '0+' }),
    clientId: string({ versions: '0+' }),
    clientHost: string({ versions: '0+' }),
    subscribedTopicNames: array('string', { versions: '0+' }),
    subscribedTopicRegex: string({ versions: '0+', nullable: '0+' }),
    rebalanceTimeoutMs: int32({ versions: '0+', default: -1 }),
    serverAssignor: string({ versions: '0+', nullable: '0+' }),
    classicMemberMetadata: struct(classicMemberMetadata, { versions: '0+', nullable: '0+', tagged: '0+', tag: 0 }),
  },
)
