/** Followers never check whether their logs have diverged from the leader's. */

import type { Mutant } from './mutant.ts'

export const oneOffsetTwoRecords: Mutant = {
  name: 'kip-101-one-offset-two-records',
  story:
    'A former leader with unreplicated records becomes a follower without truncating them. Two replicas then have different records at the same offset, and consumers can see both.',
  source: 'KIP-101',
  fault: 'a leader with unreplicated records is cut off or killed',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S4 acknowledged by enough replicas',
    'S30 fetches',
    'S2 committed records stay',
    'S2 only the leader appends records',
    'S3 in-sync replicas have what is committed',
    'S9 shown is committed',
    'S1 leaders have what is committed',
    'S10 idempotence',
  ],
  replace: () => ({ replication: { haveParted: () => false } }),
}
