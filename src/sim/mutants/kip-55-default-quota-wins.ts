/** The least specific quota takes precedence. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const defaultQuotaWins: Mutant = {
  name: 'kip-55-default-quota-wins',
  story: 'A user with a high quota of its own is throttled by the default, and one with a low quota escapes it.',
  source: 'KIP-55',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S42 quotas are enforced', 'S42 clients are throttled for a cause'],
  replace: (rules) => ({
    quotas: { precedence: (user, clientId) => rules.quotas.precedence(user, clientId).toReversed() },
  }),
}
