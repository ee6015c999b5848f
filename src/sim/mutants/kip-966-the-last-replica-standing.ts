/** The last in-sync replica stays in the ISR even if it has lost records. */

import type { Mutant } from './mutant.ts'

export const theLastReplicaStanding: Mutant = {
  name: 'kip-966-the-last-replica-standing',
  story:
    'The ISR shrinks to the leader, which then fails too. It stays in the ISR and is elected again even if it has lost unflushed records, and the other replicas truncate to match it.',
  source: 'KIP-966',
  fault: 'all replicas of a partition fail, one after the other',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S21 ISRs and ELRs are well-formed',
    'S23 unclean stops exclude',
    'S21 brokers are fenced and unfenced for a reason',
    'S21 leaders are elected by the rules',
    'S21 ELRs keep the complete replicas',
  ],
  replace: () => ({ controller: { mayEmptyIsr: () => false } }),
}
