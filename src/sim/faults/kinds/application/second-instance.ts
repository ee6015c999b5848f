/** One more instance of an application's process runs for a while, as during a rolling deployment. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'

export interface SecondInstance {
  readonly kind: 'second-instance'
  readonly forMs: number
}

export const secondInstance: FaultKind<SecondInstance> = {
  kind: 'second-instance',
  summary: 'one more instance of a process runs for a while',
  fields: { forMs: milliseconds },
  needs: 'application',
  clients: 'services',
  weight: 0,
  draw: (choose, scope) => ({ forMs: drawLongMs(choose, scope) }),
  inject: ({ forMs }, { services, node }) => services?.processOn(node)?.double(forMs),
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ forMs }, victim) => `another instance runs beside ${victim.name} for ${forMs} ms`,
}
