/** Another program's files fill the disk, except for `leftBytes`. */

import { integer, milliseconds } from '../../../checks/checks.ts'
import { EventKind } from '../../../loop/event-kinds.ts'
import { nobody } from '../../../loop/event-queue.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawForMs, shorter } from '../durations.ts'

export interface FullDisk {
  readonly kind: 'full-disk'
  readonly leftBytes: number
  readonly forMs: number
}

export const fullDisk: FaultKind<FullDisk> = {
  kind: 'full-disk',
  summary: 'the disk is full',
  fields: { leftBytes: integer(0), forMs: milliseconds },
  weight: 1,
  draw: (choose, scope) => ({
    leftBytes: choose.pick('left', [0, 0, 100, 700, 3000, 20_000]),
    forMs: drawForMs(choose, scope),
  }),
  inject: ({ leftBytes, forMs }, { machines, node, after }) => {
    const { disk } = machines.node(node)
    disk.othersBytes += disk.freeBytes - leftBytes
    machines.loop.scheduleAt(after(forMs), EventKind.fault, nobody, () => {
      disk.othersBytes = 0
    })
  },
  disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ leftBytes }, victim) => `the disk${victim.of} has only ${leftBytes} bytes free`,
}
