/** A member that joins again keeps the fields that it omits. */

import type { Mutant } from './mutant.ts'

export const returningMemberInheritsAPattern: Mutant = {
  name: 'samsa-returning-member-inherits-a-pattern',
  story:
    'A static member that subscribed by pattern is restarted with a list of topics. It keeps the pattern, the assignor and the rack of its predecessor, and gets partitions that it never reads.',
  source: 'KIP-848',
  fault: 'a static member is restarted with another configuration',
  invariants: ['S16 groups are stored as they are'],
  replace: () => ({ groups: { joinsFromScratch: false } }),
}
