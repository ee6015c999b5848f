/** Every connection to the target is reset. */

import type { FaultKind } from '../../fault-kind.ts'

export interface ResetConnections {
  readonly kind: 'reset-connections'
}

export const resetConnections: FaultKind<ResetConnections> = {
  kind: 'reset-connections',
  summary: 'every connection is reset',
  fields: {},
  clients: 'all',
  weight: 5,
  draw: () => ({}),
  inject: (_strike, { machines, node }) => void machines.network.resetConnections({ to: node }),
  describe: (_strike, victim) => `every connection${victim.of} is reset`,
}
