/**
 * LegacyOffsetCommit (type 0): an OffsetCommit from before Kafka 0.9. samsa only reads it.
 *
 * The value has version 0 only.
 */

import { exactInt64, int32, message, string } from '../schema.ts'

/** The key's schema. */
export const legacyOffsetCommitKey = message(
  { name: 'LegacyOffsetCommitKey', apiKey: 0, versions: '0', flexible: 'none' },
  {
    group: string({ versions: '0' }),
    topic: string({ versions: '0' }),
    partition: int32({ versions: '0' }),
  },
)

/** The value's schema. */
export const legacyOffsetCommitValue = message(
  { name: 'LegacyOffsetCommitValue', apiKey: 0, versions: '0', flexible: 'none' },
  {
    offset: exactInt64({ versions: '0' }),
    metadata: string({ versions: '0' }),
    commitTimestamp: exactInt64({ versions: '0' }),
  },
)
