/** M16: the last replica in sync stays so, whatever it has lost. */

import type { Mutant } from './mutant.ts'

export const theLastReplicaStanding: Mutant = {
  name: 'kip-966-the-last-replica-standing',
  story:
    'An ISR shrinks to its leader, and that broker goes too. It stays in the ISR, so that it leads again even if it comes back without its unflushed records, and the others cut theirs to match.',
  source: 'KIP-966',
  fault: 'every replica of a partition goes in turn',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S21 registrations', 'S23 unclean stops exclude'],
  replace: (rules) => ({ ...rules, controller: { ...rules.controller, mayEmptyIsr: () => false } }),
}
