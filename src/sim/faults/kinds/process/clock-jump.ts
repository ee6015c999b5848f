/** The wall clock of a node is set forwards or backwards. Its monotonic clock is not affected. */

import { clockOffset } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface ClockJump {
  readonly kind: 'clock-jump'
  readonly byMs: number
}

export const clockJump: FaultKind<ClockJump> = {
  kind: 'clock-jump',
  summary: 'the wall clock jumps',
  fields: { byMs: clockOffset },
  weight: 1,
  draw: (choose) => ({ byMs: choose.pick('by', [-7_200_000, -1500, 900, 3_600_000]) }),
  inject({ byMs }, { machines, node }) {
    machines.node(node).clock.jump(byMs)
    machines.loop.onDisturbance?.({ node, resource: 'clock', untilUs: machines.loop.nowUs })
  },
  describe: ({ byMs }, victim) => `the wall clock${victim.of} jumps by ${byMs} ms`,
}
