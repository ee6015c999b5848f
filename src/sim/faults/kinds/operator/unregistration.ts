/** An operator removes a broker's registration (KIP-631). A broker that is running registers again. */

import type { FaultKind } from '../../fault-kind.ts'

export interface Unregistration {
  readonly kind: 'unregistration'
}

export const unregistration: FaultKind<Unregistration> = {
  kind: 'unregistration',
  summary: 'a broker is unregistered',
  fields: {},
  needs: 'several-nodes',
  weight: 0,
  draw: () => ({}),
  // The controller can no longer tell whether that broker has all its records.
  isAllowed: (_strike, budget) => budget.allowsLossOfRecords,
  inject: (_strike, { operator, node }) => operator?.unregister(node),
  describe: (_strike, { name }) => `an operator unregisters ${name}`,
}
