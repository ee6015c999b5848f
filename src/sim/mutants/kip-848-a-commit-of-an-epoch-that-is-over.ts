/** The coordinator does not check the member epoch of an offset commit. */

import type { Mutant } from './mutant.ts'

export const aCommitOfAnEpochThatIsOver: Mutant = {
  name: 'kip-848-a-commit-of-an-epoch-that-is-over',
  story:
    'A member pauses for so long that its group continues without it, and then commits with a stale member epoch. The next owner of its partitions goes back to that offset.',
  source: 'KIP-848, STALE_MEMBER_EPOCH',
  fault: 'a member that is silent for longer than its session',
  invariants: [
    'S16 errors have a cause',
    'S17 dead generations commit nothing',
    'commit-lost',
    'order-processed-twice',
  ],
  replace: () => ({ groups: { isCommitEpoch: () => true } }),
}
