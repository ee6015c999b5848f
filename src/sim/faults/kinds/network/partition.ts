/** Traffic between the target and all other machines, including clients, is blocked. */

import { milliseconds, oneOf } from '../../../checks/checks.ts'
import { NO_NODE } from '../../../loop/event-queue.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawForMs, shorter } from '../durations.ts'

export interface Partition {
  readonly kind: 'partition'
  /** `requests` is the traffic to the target, `responses` the traffic from it. */
  readonly direction: 'requests' | 'responses' | 'both'
  readonly forMs: number
}

export const partition: FaultKind<Partition> = {
  kind: 'partition',
  summary: 'a machine is cut off from all others',
  fields: { direction: oneOf('requests', 'responses', 'both'), forMs: milliseconds },
  clients: 'all',
  weight: 1,
  draw: (choose, scope) => ({
    direction: choose.pick('direction', ['requests', 'responses', 'both']),
    forMs: drawForMs(choose, scope),
  }),
  inject: ({ direction, forMs }, { machines, node, after }) => {
    const way = ({ requests: 'aToB', responses: 'bToA', both: 'both' } as const)[direction]
    for (const { id } of machines.nodes) {
      if (id !== node && id !== NO_NODE) machines.network.partition(id, node, way, after(forMs))
    }
  },
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ direction, forMs }, victim) => {
    if (direction === 'both') return `${victim.name} is cut off for ${forMs} ms`
    return `traffic ${direction === 'requests' ? 'to' : 'from'} ${victim.name} is blocked for ${forMs} ms`
  },
}
