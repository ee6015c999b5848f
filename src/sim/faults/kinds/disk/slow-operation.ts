/** The sync or read that triggers the fault takes longer. The process keeps running meanwhile. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'

export interface SlowOperation {
  readonly kind: 'slow-operation'
  readonly byMs: number
}

export const slowOperation: FaultKind<SlowOperation> = {
  kind: 'slow-operation',
  summary: 'one sync or read is slow',
  fields: { byMs: milliseconds },
  operations: ['sync', 'sync', 'sync', 'read'],
  weight: 2,
  draw: (choose, scope) => ({ byMs: drawLongMs(choose, scope) }),
  onDisk: ({ byMs }) => ({ kind: 'delay', us: byMs * 1000 }),
  disturbs: ({ byMs }, node) => ({ nodes: [node], forMs: byMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'byMs'),
  describe: ({ byMs }, victim) => `a disk operation${victim.of} takes ${byMs} ms longer`,
}
