/** An operator enables or disables eligible leader replicas in a running cluster (KIP-584, KIP-966). */

import { trueOrFalse } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface ElrSwitch {
  readonly kind: 'elr-switch'
  readonly isEnabled: boolean
}

export const elrSwitch: FaultKind<ElrSwitch> = {
  kind: 'elr-switch',
  summary: 'eligible leader replicas are enabled or disabled',
  fields: { isEnabled: trueOrFalse },
  needs: 'several-nodes',
  weight: 0,
  draw: (choose) => ({ isEnabled: choose.oneIn('enabled', 2) }),
  // Earlier losses may have been within the budget only because of the ELR.
  isAllowed: (_strike, budget) => budget.allowsLossOfRecords,
  inject: ({ isEnabled }, { operator }) => operator?.switchEligibleLeaders(isEnabled),
  describe: ({ isEnabled }) => `an operator ${isEnabled ? 'enables' : 'disables'} eligible leader replicas`,
}
