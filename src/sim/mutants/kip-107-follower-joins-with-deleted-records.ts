/** A follower that has missed a deletion joins the ISR before it has deleted the records too. */

import type { Mutant } from './mutant.ts'

export const followerJoinsWithDeletedRecords: Mutant = {
  name: 'kip-107-follower-joins-with-deleted-records',
  story:
    'DeleteRecords does not wait for a broker that is down. If the partition is idle, that broker has every record when it returns, and joins the ISR before it has learned the new log start offset. If it becomes the leader then, the deleted records reappear.',
  source: 'KIP-107',
  fault: 'a follower is down while records of an idle partition are deleted',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S1 deletions last'],
  replace: () => ({ replication: { hasAppliedDeletions: () => true } }),
}
