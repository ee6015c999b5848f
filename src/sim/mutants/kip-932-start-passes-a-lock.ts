/** The start offset of a share partition moves past locked records. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const startPassesALock: Mutant = {
  name: 'kip-932-start-passes-a-lock',
  story:
    'A record counts as finished once it is delivered. If its member crashes or releases it, nobody gets it again.',
  source: 'KIP-932',
  fault: 'none: one delivery',
  topology: withQueues(1),
  invariants: ['S62 share groups skip nothing'],
  replace: () => ({ queues: { isFinished: (state) => state !== 'available' } }),
}
