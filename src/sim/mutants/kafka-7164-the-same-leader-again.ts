/** A follower ignores a new leader epoch if the leader id is unchanged. */

import type { Mutant } from './mutant.ts'

export const theSameLeaderAgain: Mutant = {
  name: 'kafka-7164-the-same-leader-again',
  story:
    'A leader restarts and is elected again in a new epoch. A follower sees the same leader id and keeps fetching with the old epoch, which the leader rejects.',
  source: 'the cause of KAFKA-7164, with another effect',
  fault: 'a leader leads again in a new epoch',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S5 offsets for times',
    'L1 replicas catch up',
    'S2 committed records stay',
    'L7 expired records go',
    'S7 replicas follow the image',
  ],
  replace: () => ({ replication: { isNewLeader: (known, latest) => latest.leaderId !== known.leaderId } }),
}
