/** A damaged replica deletes its records from the damage on, before it has their replacement. */

import type { Mutant } from './mutant.ts'

export const repairDiscardsItsCopies: Mutant = {
  name: 'log-repair-discards-its-copies',
  story:
    'Two replicas are damaged at different offsets. One truncates its log to copy it again, and so deletes the only intact copy of the record that its leader cannot read.',
  source: 'durability contract',
  fault: 'a damaged batch on each of two replicas',
  invariants: ['S2 a repair keeps intact copies'],
  topology: { controllers: 1, brokers: 3 },
  replace: () => ({ replication: { keepsRecordsUntilReplaced: false } }),
}
