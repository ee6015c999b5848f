/** The power of several nodes fails at the same instant. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawDownMs, shorter } from '../durations.ts'
import { drawSides, nodeSet } from '../node-sets.ts'

export interface PowerOutage {
  readonly kind: 'power-outage'
  readonly nodes: readonly number[]
  readonly downMs: number
}

export const powerOutage: FaultKind<PowerOutage> = {
  kind: 'power-outage',
  summary: 'the power of several nodes fails',
  fields: { nodes: nodeSet, downMs: milliseconds },
  needs: 'several-nodes',
  restarts: true,
  weight: 3,
  draw: (choose, scope) => {
    const { a, b } = drawSides(choose, scope.nodes)
    return { nodes: choose.pick('nodes', [scope.nodes, a, b]), downMs: drawDownMs(choose, scope) }
  },
  isAllowed: ({ nodes }, budget) => budget.allowsPowerLoss(nodes),
  inject: ({ nodes, downMs }, target) => {
    for (const node of nodes) target.victim(node).crash('power-loss', downMs, target.faultId)
  },
  disturbs: ({ nodes, downMs }) => ({ nodes, forMs: downMs, process: 'down' }),
  simpler: (strike) => {
    const { nodes } = strike
    const fewer = nodes.length < 2 ? [] : nodes.map((_, index) => nodes.toSpliced(index, 1))
    return [...fewer.map((rest) => ({ ...strike, nodes: rest })), ...shorter(strike, 'downMs')]
  },
  describe: ({ nodes }) => `the power of nodes ${nodes.join(', ')} fails`,
}
