/** The append that triggers the fault blocks the whole process, as a throttled write does. With another trigger, it is a pause. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawForMs, shorter } from '../durations.ts'

export interface StalledAppend {
  readonly kind: 'stalled-append'
  readonly forMs: number
}

export const stalledAppend: FaultKind<StalledAppend> = {
  kind: 'stalled-append',
  summary: 'an append blocks the process',
  fields: { forMs: milliseconds },
  operations: ['append'],
  weight: 1,
  draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
  inject: ({ forMs }, { machines, node, after }) => machines.node(node).pause(after(forMs)),
  onDisk: ({ forMs }) => ({ kind: 'stall', us: forMs * 1000 }),
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'frozen' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ forMs }, victim) => `an append blocks ${victim.name} for ${forMs} ms`,
}
