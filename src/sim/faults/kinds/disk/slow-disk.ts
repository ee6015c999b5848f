/** Every sync and read takes `byMs` longer. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawForMs, shorter } from '../durations.ts'

export interface SlowDisk {
  readonly kind: 'slow-disk'
  readonly byMs: number
  readonly forMs: number
}

export const slowDisk: FaultKind<SlowDisk> = {
  kind: 'slow-disk',
  summary: 'the disk is slow',
  fields: { byMs: milliseconds, forMs: milliseconds },
  weight: 1,
  draw: (choose, scope) => ({ byMs: choose.pick('by', [5, 50, 400]), forMs: drawForMs(choose, scope) }),
  inject: ({ byMs, forMs }, { machines, node, after }) => machines.node(node).disk.slow(byMs * 1000, after(forMs)),
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ byMs, forMs }, victim) => `the disk${victim.of} is ${byMs} ms slower for ${forMs} ms`,
}
