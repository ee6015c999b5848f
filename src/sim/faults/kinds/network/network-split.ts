/** Traffic between two sets of nodes is blocked, in both directions or from `a` to `b`. Clients reach both. */

import { milliseconds, oneOf, optional } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'
import { disturbsSmallerSide, drawSides, nodeSet, pairsOf } from '../node-sets.ts'

export interface NetworkSplit {
  readonly kind: 'network-split'
  readonly a: readonly number[]
  readonly b: readonly number[]
  readonly direction: 'both' | 'aToB'
  readonly forMs: number
}

export const networkSplit: FaultKind<NetworkSplit> = {
  kind: 'network-split',
  summary: 'two sets of nodes cannot reach each other',
  fields: { a: nodeSet, b: nodeSet, direction: optional(oneOf('both', 'aToB')), forMs: milliseconds },
  needs: 'several-nodes',
  weight: 4,
  draw: (choose, scope) => ({
    ...drawSides(choose, scope.nodes),
    direction: choose.pick('direction', ['both', 'both', 'aToB']),
    forMs: drawLongMs(choose, scope),
  }),
  inject: (strike, { machines, after }) => {
    for (const [a, b] of pairsOf(strike)) machines.network.partition(a, b, strike.direction, after(strike.forMs))
  },
  disturbs: disturbsSmallerSide,
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ a, b, direction, forMs }) =>
    direction === 'both'
      ? `${named(a)} and ${named(b)} cannot reach each other for ${forMs} ms`
      : `traffic from ${named(a)} to ${named(b)} is blocked for ${forMs} ms`,
}

function named(nodes: readonly number[]): string {
  return `${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')}`
}
