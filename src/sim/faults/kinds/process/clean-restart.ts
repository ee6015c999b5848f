/** The process is asked to stop, as by SIGTERM, and starts again. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawDownMs, shorter } from '../durations.ts'

export interface CleanRestart {
  readonly kind: 'clean-restart'
  readonly downMs: number
}

export const cleanRestart: FaultKind<CleanRestart> = {
  kind: 'clean-restart',
  summary: 'the process is restarted cleanly',
  fields: { downMs: milliseconds },
  clients: 'services',
  restarts: true,
  weight: 3,
  draw: (choose, scope) => ({ downMs: drawDownMs(choose, scope) }),
  inject: ({ downMs }, target) => {
    const service = target.services?.processOn(target.node)
    if (service === undefined) target.victim().restartCleanly(downMs)
    else service.terminate(downMs)
  },
  disturbs: ({ downMs }, node) => ({ nodes: [node], forMs: downMs, process: 'down' }),
  simpler: (strike) => shorter(strike, 'downMs'),
  describe: (_strike, victim) => `${victim.name} is restarted cleanly`,
}
