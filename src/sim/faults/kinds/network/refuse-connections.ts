/** The node refuses new connections. Open ones keep working. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawForMs, shorter } from '../durations.ts'

export interface RefuseConnections {
  readonly kind: 'refuse-connections'
  readonly forMs: number
}

export const refuseConnections: FaultKind<RefuseConnections> = {
  kind: 'refuse-connections',
  summary: 'new connections are refused',
  fields: { forMs: milliseconds },
  weight: 1,
  draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
  inject: ({ forMs }, target) => target.refuseConnections(target.after(forMs)),
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ forMs }, victim) => `${victim.name} refuses connections for ${forMs} ms`,
}
