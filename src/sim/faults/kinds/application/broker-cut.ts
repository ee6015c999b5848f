/** A client cannot reach one broker, although all other machines can. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'
import { nodeSet } from '../node-sets.ts'

export interface BrokerCut {
  readonly kind: 'broker-cut'
  readonly nodes: readonly number[]
  readonly forMs: number
}

export const brokerCut: FaultKind<BrokerCut> = {
  kind: 'broker-cut',
  summary: 'a process cannot reach one broker',
  fields: { nodes: nodeSet, forMs: milliseconds },
  needs: 'application',
  clients: 'all',
  weight: 0,
  draw: (choose, scope) => ({ nodes: [choose.pick('broker', scope.brokers)], forMs: drawLongMs(choose, scope) }),
  inject: ({ nodes, forMs }, { machines, node, after }) => {
    for (const other of nodes) if (other !== node) machines.network.partition(other, node, 'both', after(forMs))
  },
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ nodes, forMs }, victim) => `${victim.name} cannot reach broker ${nodes.join(', ')} for ${forMs} ms`,
}
