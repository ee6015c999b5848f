/** The node receives nothing from other nodes. They still receive from it, and clients are not affected. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'

export interface Deaf {
  readonly kind: 'deaf'
  readonly forMs: number
}

export const deaf: FaultKind<Deaf> = {
  kind: 'deaf',
  summary: 'a node receives nothing from other nodes',
  fields: { forMs: milliseconds },
  needs: 'several-nodes',
  weight: 2,
  draw: (choose, scope) => ({ forMs: drawLongMs(choose, scope) }),
  inject: ({ forMs }, { machines, victims, node, after }) => {
    for (const other of victims.keys()) {
      if (other !== node) machines.network.partition(other, node, 'aToB', after(forMs))
    }
  },
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ forMs }, victim) => `${victim.name} receives nothing from other nodes for ${forMs} ms`,
}
