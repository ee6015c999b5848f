/** AlterClientQuotas ignores `validateOnly`. */

import type { Mutant } from './mutant.ts'
import { administered } from './topologies.ts'

export const validationChangesQuotas: Mutant = {
  name: 'kip-546-validation-changes-quotas',
  story: 'An operator only asks whether a change of quotas would be accepted. The change is made.',
  source: 'KIP-546',
  fault: 'no fault',
  topology: administered(),
  invariants: ['S43 only requests change security'],
  replace: () => ({ controller: { writesQuotas: () => true } }),
}
