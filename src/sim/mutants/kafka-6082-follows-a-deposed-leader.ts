/** A voter accepts messages from the leader of an earlier epoch. */

import type { Mutant } from './mutant.ts'

export const followsADeposedLeader: Mutant = {
  name: 'kafka-6082-follows-a-deposed-leader',
  story: 'A delayed message from a former leader makes a node follow that leader again, in an epoch that has ended.',
  source: 'Raft §5.1; analogous to KAFKA-6082',
  fault: 'messages of a leader are delayed until another leader is elected',
  topology: { controllers: 3 },
  invariants: [
    'S24 peers are understood',
    'S8 monotone epochs of the quorum',
    'S6 election safety',
    'S2 log matching',
    'assertions of the broker hold',
  ],
  replace: () => ({ quorum: { isDeposed: () => false } }),
}
