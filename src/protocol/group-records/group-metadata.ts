/**
 * GroupMetadata (type 2): a classic group's state when its leader submitted an assignment. A tombstone deletes the
 * group.
 *
 * The value has versions 0 to 4; flexible from 4.
 * - 0: generation, protocol, leader, members with subscriptions and assignments.
 * - 1: rebalance timeouts (KIP-62).
 * - 2: the time of the last change of state (KIP-211).
 * - 3: static members (KIP-345).
 * - 4: flexible (KIP-915).
 */

import { array, bytes, int32, int64, message, string } from '../schema.ts'

/** A member. Timeouts in milliseconds; `subscription` is its metadata for the chosen protocol. */
const member = {
  memberId: string({ versions: '0+' }),
  groupInstanceId: string({ versions: '3+', nullable: '3+', default: null, ignorable: true }),
  clientId: string({ versions: '0+' }),
  clientHost: string({ versions: '0+' }),
  rebalanceTimeout: int32({ versions: '1+', default: -1, ignorable: true }),
  sessionTimeout: int32({ versions: '0+' }),
  subscription: bytes({ versions: '0+' }),
  assignment: bytes({ versions: '0+' }),
}

/** The key's schema. */
export const groupMetadataKey = message(
  { name: 'GroupMetadataKey', apiKey: 2, versions: '0', flexible: 'none' },
  {
    group: string({ versions: '0' }),
  },
)

/** The value's schema. A group without members has neither protocol nor leader. */
export const groupMetadataValue = message(
  { name: 'GroupMetadataValue', apiKey: 2, versions: '0-4', flexible: '4+' },
  {
    protocolType: string({ versions: '0+' }),
    generation: int32({ versions: '0+' }),
    protocol: string({ versions: '0+', nullable: '0+' }),
    leader: string({ versions: '0+', nullable: '0+' }),
    currentStateTimestamp: int64({ versions: '2+', default: -1, ignorable: true }),
    members: array(member, { versions: '0+' }),
  },
)
