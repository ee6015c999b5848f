/** The coordinator checks neither the member id nor the generation of an offset commit. */

import type { Mutant } from './mutant.ts'

export const aSleeperCommits: Mutant = {
  name: 'groups-stale-generation-commits',
  story:
    'A member that was paused during a rebalance commits its old position. Other members have advanced since then, so the next owner processes their records again.',
  source: 'constructed',
  fault: 'a member that is silent for longer than its session',
  invariants: [
    'S16 errors have a cause',
    'S17 dead generations commit nothing',
    'commit-lost',
    'order-processed-twice',
  ],
  replace: () => ({ groups: { commitProblem: () => undefined } }),
}
