/** Traffic on the open connections of the target is held back. Connections that are opened meanwhile are not affected. */

import { milliseconds, oneOf } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawForMs, shorter } from '../durations.ts'

export interface Stall {
  readonly kind: 'stall'
  /** `requests` is the traffic to the target, `responses` the traffic from it. */
  readonly direction: 'requests' | 'responses'
  readonly forMs: number
}

export const stall: FaultKind<Stall> = {
  kind: 'stall',
  summary: 'traffic on open connections is held back',
  fields: { direction: oneOf('requests', 'responses'), forMs: milliseconds },
  clients: 'all',
  weight: 2,
  draw: (choose, scope) => ({
    direction: choose.pick('direction', ['requests', 'responses']),
    forMs: drawForMs(choose, scope),
  }),
  inject: ({ direction, forMs }, { machines, node, after }) => {
    machines.network.stall(direction === 'requests' ? { to: node } : { from: node }, after(forMs))
  },
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ direction, forMs }, victim) =>
    `traffic ${direction === 'requests' ? 'to' : 'from'} ${victim.name} is held back for ${forMs} ms`,
}
