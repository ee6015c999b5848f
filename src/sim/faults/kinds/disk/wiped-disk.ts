/** Any node restarts with an empty disk. The durability contract does not cover this. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawDownMs, shorter } from '../durations.ts'

export interface WipedDisk {
  readonly kind: 'wiped-disk'
  readonly downMs: number
}

export const wipedDisk: FaultKind<WipedDisk> = {
  kind: 'wiped-disk',
  summary: 'the disk is replaced by an empty one',
  fields: { downMs: milliseconds },
  needs: 'beyond-the-promise',
  weight: 2,
  draw: (choose, scope) => ({ downMs: drawDownMs(choose, scope) }),
  isAllowed: (_strike, budget) => budget.allowsDamage,
  inject: ({ downMs }, target) => target.victim().wipe(downMs, false),
  disturbs: ({ downMs }, node) => ({ nodes: [node], forMs: downMs, process: 'down' }),
  simpler: (strike) => shorter(strike, 'downMs'),
  describe: (_strike, victim) => `the disk${victim.of} is replaced by an empty one`,
}
