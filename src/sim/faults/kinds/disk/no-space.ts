/** Another program fills the disk just before the operation that triggers the fault, which therefore fails. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawForMs, shorter } from '../durations.ts'
import { fullDisk } from './full-disk.ts'

export interface NoSpace {
  readonly kind: 'no-space'
  readonly forMs: number
}

export const noSpace: FaultKind<NoSpace> = {
  kind: 'no-space',
  summary: 'the disk fills up during an operation',
  fields: { forMs: milliseconds },
  operations: ['append', 'create'],
  weight: 0,
  draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
  onDisk: ({ forMs }, target, { kind }) => {
    fullDisk.inject!({ kind: 'full-disk', leftBytes: 0, forMs }, target)
    return ['append', 'create', 'makeDirectory', 'rename'].includes(kind) ? { kind: 'full' } : { kind: 'delay', us: 0 }
  },
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: (_strike, victim) => `the disk${victim.of} runs out of space`,
}
