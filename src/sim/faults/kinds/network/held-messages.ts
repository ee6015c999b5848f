/** Traffic from the nodes `a` to the nodes `b` is held back. Connections that are opened meanwhile are not affected. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'
import { disturbsSmallerSide, drawSides, nodeSet, pairsOf } from '../node-sets.ts'

export interface HeldMessages {
  readonly kind: 'held-messages'
  readonly a: readonly number[]
  readonly b: readonly number[]
  readonly forMs: number
}

export const heldMessages: FaultKind<HeldMessages> = {
  kind: 'held-messages',
  summary: 'messages between nodes are held back',
  fields: { a: nodeSet, b: nodeSet, forMs: milliseconds },
  needs: 'several-nodes',
  weight: 3,
  draw: (choose, scope) => ({ ...drawSides(choose, scope.nodes), forMs: drawLongMs(choose, scope) }),
  inject: (strike, { machines, after }) => {
    for (const [from, to] of pairsOf(strike)) machines.network.stall({ from, to }, after(strike.forMs))
  },
  disturbs: disturbsSmallerSide,
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ a, b, forMs }) =>
    `traffic from nodes ${a.join(', ')} to nodes ${b.join(', ')} is held back for ${forMs} ms`,
}
