/** The broker looks up the quota of an address by its text. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const addressComparedAsText: Mutant = {
  name: 'kip-612-address-compared-as-text',
  story: 'The quota of an IPv6 address has no effect unless the operator spells it as the broker does.',
  source: 'KIP-612',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S42 connection rates are limited'],
  replace: () => ({ quotas: { canonicalAddress: (name) => name } }),
}
