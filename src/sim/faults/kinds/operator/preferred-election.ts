/** An operator gives every partition back to its preferred leader (KIP-460). */

import type { FaultKind } from '../../fault-kind.ts'

export interface PreferredElection {
  readonly kind: 'preferred-election'
}

export const preferredElection: FaultKind<PreferredElection> = {
  kind: 'preferred-election',
  summary: 'preferred leaders are elected',
  fields: {},
  needs: 'replicas',
  weight: 0,
  draw: () => ({}),
  isAllowed: (_strike, budget) => budget.hasSeveralBrokers,
  inject: (_strike, { operator }) => operator?.electPreferredLeaders(),
  describe: () => 'an operator elects the preferred leaders',
}
