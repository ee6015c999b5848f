/** A follower joins the ISR when it reaches a new leader's stale high watermark. */

import type { Mutant } from './mutant.ts'

export const joinsAtALaggingWatermark: Mutant = {
  name: 'kafka-7128-joins-at-a-lagging-watermark',
  story:
    "A new leader's high watermark is lower than what its predecessor committed. A follower reaches that watermark and joins the ISR without the committed records above it.",
  source: 'KAFKA-7128',
  fault: 'a change of leader while a follower is out of sync',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S3 in-sync replicas have what is committed', 'S21 leaders propose the right ISR'],
  replace: () => ({ replication: { mayJoinIsr: (followerEnd, highWatermark) => followerEnd >= highWatermark } }),
}
