/** An operator lets any live replica lead a leaderless partition of the topic `empty` (KIP-460). */

import { integer } from '../../../checks/checks.ts'
import { planLimits } from '../../../checks/limits.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { EMPTY_TOPIC } from '../../target.ts'

export interface UncleanElection {
  readonly kind: 'unclean-election'
  /** The election is requested for this many partitions, from the first. */
  readonly partitions: number
}

export const uncleanElection: FaultKind<UncleanElection> = {
  kind: 'unclean-election',
  summary: 'an unclean election is requested for a topic without records',
  fields: { partitions: integer(1, planLimits.partitions) },
  needs: 'several-nodes',
  weight: 0,
  draw: (choose) => ({ partitions: choose.between('partitions', 2, 4) }),
  isAllowed: (_strike, budget) => budget.hasSeveralBrokers,
  inject: ({ partitions }, { operator }) => operator?.electUncleanly(partitions),
  describe: () => `an operator requests an unclean election in the topic ${EMPTY_TOPIC}`,
}
