/** The node and the other nodes cannot reach each other. Clients still reach all of them. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'

export interface CutOff {
  readonly kind: 'cut-off'
  readonly forMs: number
}

export const cutOff: FaultKind<CutOff> = {
  kind: 'cut-off',
  summary: 'a node is cut off from the other nodes',
  fields: { forMs: milliseconds },
  needs: 'several-nodes',
  weight: 2,
  draw: (choose, scope) => ({ forMs: drawLongMs(choose, scope) }),
  inject: ({ forMs }, { machines, victims, node, after }) => {
    for (const other of victims.keys()) {
      if (other !== node) machines.network.partition(other, node, 'both', after(forMs))
    }
  },
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ forMs }, victim) => `${victim.name} is cut off from the other nodes for ${forMs} ms`,
}
