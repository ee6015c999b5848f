/** A follower's fetches always report the log start offset 0. */

import type { Mutant } from './mutant.ts'

export const followerNeverConfirmsADeletion: Mutant = {
  name: 'kip-107-follower-never-confirms-a-deletion',
  story:
    'Followers delete their records, but their fetches do not report the new log start offset. Every DeleteRecords of a replicated partition times out.',
  source: 'KIP-107',
  fault: 'none; records of a replicated partition are deleted',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['L1 followers confirm the log start', 'L2 timeouts have a cause'],
  replace: () => ({ replication: { confirmedStart: () => 0 } }),
}
