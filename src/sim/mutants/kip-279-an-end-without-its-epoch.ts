/** M03: a follower is told where an epoch ends, and not which epoch that is. */

import type { Mutant } from './mutant.ts'

export const anEndWithoutItsEpoch: Mutant = {
  name: 'kip-279-an-end-without-its-epoch',
  story:
    'Two leaders hand over in turn, each with records that the next one lacks. A follower asks where its last epoch ends, which the leader never had. It gets the end of an earlier epoch, takes it for that of its own, and keeps records that the leader does not have.',
  source: 'KIP-279; KAFKA-6361',
  fault: 'two changes of leader while a replica cannot copy',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S2 committed records stay', 'S20 storage refinement', 'S3 in-sync replicas have what is committed'],
  replace: (rules) => ({
    ...rules,
    replication: {
      ...rules.replication,
      haveParted: (follower, leader) => leader.endOffset < follower.endOffset,
      truncationEnd: (leader, _own, { endOffset }) => Math.min(leader.endOffset, endOffset),
    },
  }),
}
