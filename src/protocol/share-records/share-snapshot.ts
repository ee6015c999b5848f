/**
 * ShareSnapshot (type 0): the whole state of a share partition. A tombstone deletes it.
 *
 * The value has version 0 only.
 */

import { progressEpoch, stateBatches } from '../messages/84-read-share-group-state.ts'
import { int32, int64, message, string, uuid } from '../schema.ts'

/** The key's schema. */
export const shareSnapshotKey = message(
  { name: 'ShareSnapshotKey', apiKey: 0, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
    topicId: uuid({ versions: '0' }),
    partition: int32({ versions: '0' }),
  },
)

/** The value's schema. */
export const shareSnapshotValue = message(
  { name: 'ShareSnapshotValue', apiKey: 0, versions: '0', flexible: '0+' },
  {
    snapshotEpoch: int32({ versions: '0+' }),
    stateEpoch: int32({ versions: '0+' }),
    leaderEpoch: int32({ versions: '0+' }),
    startOffset: int64({ versions: '0+' }),
    deliveryCompleteCount: int32({ versions: '0+', tagged: '0+', tag: 0, default: -1 }),
    createTimestamp: int64({ versions: '0+' }),
    writeTimestamp: int64({ versions: '0+' }),
    stateBatches,
    progressEpoch,
  },
)
