/** The process is killed and restarted. What it has written stays in the page cache. */

import { milliseconds, oneOf, optional } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawDownMs, shorter } from '../durations.ts'

export interface ProcessKill {
  readonly kind: 'process-kill'
  readonly downMs: number
  /** With a disk trigger: the moment relative to the operation. Default: `after`. */
  readonly when?: 'before' | 'during' | 'after'
}

export const processKill: FaultKind<ProcessKill> = {
  kind: 'process-kill',
  summary: 'the process is killed',
  fields: { downMs: milliseconds, when: optional(oneOf('before', 'during', 'after')) },
  clients: 'services',
  restarts: true,
  weight: 3,
  draw: (choose, scope) => ({
    downMs: drawDownMs(choose, scope),
    when: choose.pick('when', ['before', 'during', 'after']),
  }),
  isAllowed: (_strike, budget, node) => budget.allowsCrash(node),
  inject: ({ downMs }, target) => {
    const service = target.services?.processOn(target.node)
    if (service === undefined) target.victim().crash('process-kill', downMs, target.faultId)
    else service.kill(downMs)
  },
  onDisk: ({ downMs, when = 'after' }, target) => {
    target.victim().crashing(downMs)
    return { kind: 'crash', when, how: 'kill' }
  },
  disturbs: ({ downMs }, node) => ({ nodes: [node], forMs: downMs, process: 'down' }),
  simpler: (strike) => shorter(strike, 'downMs'),
  describe: (_strike, victim) => `${victim.name} is killed`,
}
