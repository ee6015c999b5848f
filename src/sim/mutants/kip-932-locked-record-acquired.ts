/** A fetch takes every unfinished record that it has read. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const lockedRecordAcquired: Mutant = {
  name: 'kip-932-locked-record-acquired',
  story: 'A fetch for a released record also takes the locked records after it. Two members then work on the same job.',
  source: 'KIP-932',
  fault: 'none: a release before a locked record',
  topology: withQueues(1),
  invariants: ['S60 a record has one holder', 'S62 deliveries are counted'],
  replace: () => ({ queues: { isAcquirable: (state) => state === 'available' || state === 'acquired' } }),
}
