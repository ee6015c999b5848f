/** The controller returns the smaller ISR to a leader that may not have applied a higher `min.insync.replicas`. */

import type { Mutant } from './mutant.ts'

export const shrunkWithAnOldMinimum: Mutant = {
  name: 'kip-966-shrunk-with-an-old-minimum',
  story:
    'A leader shrinks its ISR before it has applied a higher min.insync.replicas. It can then commit records that an eligible leader lacks.',
  source: 'KIP-966',
  fault: 'followers lag while their leader may have old metadata',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S21 ISR changes get the right response'],
  replace: () => ({ controller: { knowsMinInSync: () => true } }),
}
