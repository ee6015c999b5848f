/** M10: the controller changes an ISR without comparing partition epochs. */

import type { Mutant } from './mutant.ts'

export const aChangeOfAnOlderState: Mutant = {
  name: 'kip-497-a-change-of-an-older-state',
  story:
    'A leader asks for another ISR, and the partition changes before the request arrives. The controller applies it all the same, and adds a follower that the high watermark may not have waited for.',
  source: 'KIP-497',
  fault: 'a partition changes while AlterPartition is on its way',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S21 ISRs grow as asked'],
  replace: (rules) => ({ ...rules, controller: { ...rules.controller, isPartitionEpochCurrent: () => true } }),
}
