/** A replica joins the ISR based on its progress before a restart. */

import type { Mutant } from './mutant.ts'

export const inSyncByAnEarlierLife: Mutant = {
  name: 'kip-903-in-sync-by-an-earlier-life',
  story:
    'A leader asks to add a follower to the ISR. The follower restarts, perhaps with an empty disk, before the request arrives. The controller adds it without checking its broker epoch.',
  source: 'KIP-903; KAFKA-14617',
  fault: 'a follower restarts while AlterPartition is in flight',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S21 ISRs grow as asked', 'S21 leaders propose the right ISR', 'S21 ISR changes get the right response'],
  replace: () => ({ controller: { isReplicaEpochCurrent: () => true } }),
}
