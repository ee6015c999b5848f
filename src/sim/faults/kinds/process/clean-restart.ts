/** The broker shuts down cleanly and starts again. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawDownMs, shorter } from '../durations.ts'

export interface CleanRestart {
  readonly kind: 'clean-restart'
  readonly downMs: number
}

export const cleanRestart: FaultKind<CleanRestart> = {
  kind: 'clean-restart',
  summary: 'the broker is restarted cleanly',
  fields: { downMs: milliseconds },
  restarts: true,
  weight: 3,
  draw: (choose, scope) => ({ downMs: drawDownMs(choose, scope) }),
  inject: ({ downMs }, target) => target.victim().restartCleanly(downMs),
  disturbs: ({ downMs }, node) => ({ nodes: [node], forMs: downMs, process: 'down' }),
  simpler: (strike) => shorter(strike, 'downMs'),
  describe: (_strike, victim) => `${victim.name} is restarted cleanly`,
}
