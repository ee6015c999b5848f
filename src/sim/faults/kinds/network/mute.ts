/** Other nodes receive nothing from the node. It still receives from them, and clients are not affected. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'

export interface Mute {
  readonly kind: 'mute'
  readonly forMs: number
}

export const mute: FaultKind<Mute> = {
  kind: 'mute',
  summary: 'other nodes receive nothing from a node',
  fields: { forMs: milliseconds },
  needs: 'several-nodes',
  weight: 2,
  draw: (choose, scope) => ({ forMs: drawLongMs(choose, scope) }),
  inject: ({ forMs }, { machines, victims, node, after }) => {
    for (const other of victims.keys()) {
      if (other !== node) machines.network.partition(other, node, 'bToA', after(forMs))
    }
  },
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ forMs }, victim) => `other nodes receive nothing from ${victim.name} for ${forMs} ms`,
}
