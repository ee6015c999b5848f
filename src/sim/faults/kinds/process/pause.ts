/** The process is frozen, as in a long garbage collection. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawForMs, shorter } from '../durations.ts'

export interface Pause {
  readonly kind: 'pause'
  readonly forMs: number
}

export const pause: FaultKind<Pause> = {
  kind: 'pause',
  summary: 'the process is paused',
  fields: { forMs: milliseconds },
  clients: 'all',
  weight: 1,
  draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
  inject: ({ forMs }, { machines, node, after }) => machines.node(node).pause(after(forMs)),
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'frozen' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ forMs }, victim) => `${victim.name} is paused for ${forMs} ms`,
}
