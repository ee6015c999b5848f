/**
 * A firewall between two sets of nodes blocks one listener. Either replication stops while the quorum and the heartbeats
 * continue, or the reverse. Clients reach all nodes.
 */

import { milliseconds, oneOf } from '../../../checks/checks.ts'
import { BROKER_PORT, CONTROLLER_PORT } from '../../../devices/ports.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'
import { disturbsSmallerSide, drawSides, nodeSet, pairsOf } from '../node-sets.ts'

export interface BlockedPort {
  readonly kind: 'blocked-port'
  readonly a: readonly number[]
  readonly b: readonly number[]
  readonly listener: 'broker' | 'controller'
  readonly forMs: number
}

export const blockedPort: FaultKind<BlockedPort> = {
  kind: 'blocked-port',
  summary: 'a port is blocked between nodes',
  fields: { a: nodeSet, b: nodeSet, listener: oneOf('broker', 'controller'), forMs: milliseconds },
  needs: 'several-nodes',
  weight: 2,
  draw: (choose, scope) => ({
    ...drawSides(choose, scope.nodes),
    listener: scope.replicationFactor > 1 ? choose.pick('listener', ['broker', 'controller']) : 'controller',
    forMs: drawLongMs(choose, scope),
  }),
  inject: (strike, { machines, after }) => {
    const port = strike.listener === 'broker' ? BROKER_PORT : CONTROLLER_PORT
    for (const [a, b] of pairsOf(strike)) machines.network.blockPort(a, b, port, after(strike.forMs))
  },
  disturbs: disturbsSmallerSide,
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ a, b, listener, forMs }) =>
    `the ${listener} port is blocked between nodes ${a.join(', ')} and nodes ${b.join(', ')} for ${forMs} ms`,
}
