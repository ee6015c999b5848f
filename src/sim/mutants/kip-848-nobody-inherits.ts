/** The group epoch is not bumped when a member leaves. */

import type { Mutant } from './mutant.ts'

export const nobodyInherits: Mutant = {
  name: 'kip-848-nobody-inherits',
  story:
    'A member leaves, but the group epoch is not bumped, so no new assignment is computed. No member reads the partitions of the one that left.',
  source: 'KIP-848',
  fault: 'a member that leaves',
  invariants: ['S16 rebalances have a cause', 'L6 partitions find a reader'],
  replace: () => ({ groups: { epochWithout: (epoch) => epoch } }),
}
