/** Traffic between the two clusters is blocked. Clients and services stay with the cluster where they are located. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawForMs, shorter } from '../durations.ts'
import { pairsOf } from '../node-sets.ts'

export interface ClusterCut {
  readonly kind: 'cluster-cut'
  readonly forMs: number
}

export const clusterCut: FaultKind<ClusterCut> = {
  kind: 'cluster-cut',
  summary: 'two clusters cannot reach each other',
  fields: { forMs: milliseconds },
  needs: 'second-cluster',
  weight: 0,
  draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
  inject: ({ forMs }, { machines, services, after }) => {
    const all = machines.nodes.map(({ id }) => id)
    const b = all.filter((id) => services?.isAtSecondCluster(id))
    const a = all.filter((id) => !b.includes(id))
    for (const [first, second] of pairsOf({ a, b })) machines.network.partition(first, second, 'both', after(forMs))
  },
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ forMs }) => `the two clusters cannot reach each other for ${forMs} ms`,
}
