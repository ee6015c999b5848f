/** A follower adopts the leader's high watermark before it truncates its diverged records. */

import type { Mutant } from './mutant.ts'

export const watermarkBeforeTheCut: Mutant = {
  name: 'kafka-14704-watermark-before-the-cut',
  story:
    'A former leader returns as a follower, and a fetch response gives it both the high watermark and a diverging epoch. It raises its high watermark before it truncates, so consumers can read records that were never committed.',
  source: 'KAFKA-14704',
  fault: 'a leader with unreplicated records is replaced and becomes a follower',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S9 shown is committed', 'S2 committed records stay'],
  replace: () => ({ replication: { learnsWhileParted: true } }),
}
