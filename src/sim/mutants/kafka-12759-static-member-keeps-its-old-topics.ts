/** A classic group does not rebalance when a static member returns with other topics. */

import type { Mutant } from './mutant.ts'

export const staticMemberKeepsItsOldTopics: Mutant = {
  name: 'kafka-12759-static-member-keeps-its-old-topics',
  story:
    'A static member of a classic group is restarted with another topic. It gets its previous assignment, and no member reads the new topic.',
  source: 'KAFKA-12759',
  fault: 'a static member is restarted with other topics',
  invariants: ['S16 rebalances have a cause'],
  replace: () => ({ groups: { keepsAssignment: () => true } }),
}
