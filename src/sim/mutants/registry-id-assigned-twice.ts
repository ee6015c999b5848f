/** The registry decides before it has read its own last write. */

import type { Mutant } from './mutant.ts'

export const idAssignedTwice: Mutant = {
  name: 'registry-id-assigned-twice',
  story:
    'Two schemas are registered at the same moment. The writer has not read the first one back when it decides on the second, and assigns the same id.',
  source: 'docs/internals/decisions/0020-registry-fencing.md',
  fault: 'none: two registrations at once',
  topology: { services: ['registry'] },
  invariants: [
    'no id means two schemas',
    'acknowledged registrations stay',
    'no incompatible schema is accepted',
    'versions are consecutive',
  ],
  replace: () => ({ registry: { readsBeforeDeciding: false } }),
}
