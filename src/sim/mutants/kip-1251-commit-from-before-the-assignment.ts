/** The coordinator accepts a commit with any earlier epoch if the member has the partition now. */

import type { Mutant } from './mutant.ts'

export const commitFromBeforeTheAssignment: Mutant = {
  name: 'kip-1251-commit-from-before-the-assignment',
  story:
    'A commit is delayed while its partition moves to another member and back. It then overwrites the newer offset of that member, and records are processed again.',
  source: 'KIP-1251',
  fault: 'a commit that arrives after its member has received a partition',
  invariants: ['S16 errors have a cause', 'S17 dead generations commit nothing'],
  replace: () => ({ groups: { isKeptSince: (_, assignmentEpoch) => assignmentEpoch !== undefined } }),
}
