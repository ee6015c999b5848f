/**
 * OffsetCommit (type 1): a group's committed offset in a partition. A tombstone deletes it.
 *
 * The value has versions 0 to 4; flexible from 4.
 * - 0: offset, metadata, time of the commit.
 * - 1: the expiry time, for clients that asked for one; removed in 2.
 * - 3: leader epoch (KIP-320).
 * - 4: topic id (KIP-848).
 */

import { exactInt64, int32, message, string, uuid } from '../schema.ts'

/** The key's schema. */
export const offsetCommitKey = message(
  { name: 'OffsetCommitKey', apiKey: 1, versions: '0', flexible: 'none' },
  {
    group: string({ versions: '0' }),
    topic: string({ versions: '0' }),
    partition: int32({ versions: '0' }),
  },
)

/** The value's schema. Timestamps in milliseconds since the Unix epoch. */
export const offsetCommitValue = message(
  { name: 'OffsetCommitValue', apiKey: 1, versions: '0-4', flexible: '4+' },
  {
    offset: exactInt64({ versions: '0+' }),
    leaderEpoch: int32({ versions: '3+', default: -1, ignorable: true }),
    metadata: string({ versions: '0+' }),
    commitTimestamp: exactInt64({ versions: '0+' }),
    expireTimestamp: exactInt64({ versions: '1', default: -1, ignorable: true }),
    topicId: uuid({ versions: '4+', tagged: '4+', tag: 0, ignorable: true }),
  },
)
