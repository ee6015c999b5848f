/** The power of a node fails. Unsynced pages and directory entries are kept, lost or torn. */

import { milliseconds, oneOf, optional } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawDownMs, shorter } from '../durations.ts'
import type { ProcessKill } from './process-kill.ts'

export interface PowerLoss {
  readonly kind: 'power-loss'
  readonly downMs: number
  /** With a disk trigger: the moment relative to the operation. Default: `after`. */
  readonly when?: 'before' | 'during' | 'after'
}

export const powerLoss: FaultKind<PowerLoss, ProcessKill> = {
  kind: 'power-loss',
  summary: 'the power fails',
  fields: { downMs: milliseconds, when: optional(oneOf('before', 'during', 'after')) },
  restarts: true,
  weight: 6,
  draw: (choose, scope) => ({
    downMs: drawDownMs(choose, scope),
    when: choose.pick('when', ['before', 'during', 'after']),
  }),
  isAllowed: (_strike, budget, node) => budget.allowsPowerLoss([node]),
  inject: ({ downMs }, target) => target.victim().crash('power-loss', downMs, target.faultId),
  onDisk: ({ downMs, when = 'after' }, target) => {
    target.victim().crashing(downMs)
    return { kind: 'crash', when, how: 'powerLoss' }
  },
  disturbs: ({ downMs }, node) => ({ nodes: [node], forMs: downMs, process: 'down' }),
  simpler: (strike) => [{ ...strike, kind: 'process-kill' }, ...shorter(strike, 'downMs')],
  describe: (_strike, victim) => `the power${victim.of} fails`,
}
