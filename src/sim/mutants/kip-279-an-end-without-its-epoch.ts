/** Divergence is detected by an epoch's end offset alone, without comparing the epochs. */

import type { Mutant } from './mutant.ts'

export const anEndWithoutItsEpoch: Mutant = {
  name: 'kip-279-an-end-without-its-epoch',
  story:
    'After two quick leader changes, a follower asks about an epoch that the leader never had. It mistakes the end of an earlier epoch for the end of that one, and keeps records that the leader does not have.',
  source: 'KIP-279; KAFKA-6361',
  fault: 'two leader changes while a replica cannot fetch',
  // Each of the leader changes takes a reassignment and an election.
  faultCount: 5,
  topology: { controllers: 1, brokers: 3, workloads: ['messaging'] },
  invariants: [
    'S30 fetches',
    'S2 committed records stay',
    'S4 acknowledged by enough replicas',
    'S8 monotone epochs',
    'S20 storage refinement',
    'S20 problems have a cause',
    'S3 in-sync replicas have what is committed',
  ],
  replace: () => ({ replication: { haveParted: (follower, leader) => leader.endOffset < follower.endOffset } }),
}
