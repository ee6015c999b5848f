/** The controller changes an ISR without comparing partition epochs. */

import type { Mutant } from './mutant.ts'

export const aChangeOfAnOlderState: Mutant = {
  name: 'kip-497-a-change-of-an-older-state',
  story:
    'A leader requests an ISR change, and the partition changes before the request arrives. The controller applies the stale request and adds a follower that may lack committed records.',
  source: 'KIP-497',
  fault: 'a partition changes while AlterPartition is in flight',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S21 ISRs grow as asked', 'S21 ISRs change for a reason', 'S21 ISR changes get the right response'],
  replace: () => ({ controller: { isPartitionEpochCurrent: () => true } }),
}
