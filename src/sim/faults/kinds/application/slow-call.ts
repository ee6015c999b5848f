/** The effect that triggers the fault takes long: its request if the trigger is `before`, and otherwise its response. */

import { milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'

export interface SlowCall {
  readonly kind: 'slow-call'
  readonly byMs: number
}

export const slowCall: FaultKind<SlowCall> = {
  kind: 'slow-call',
  summary: 'a call to something outside Kafka is slow',
  fields: { byMs: milliseconds },
  needs: 'application',
  weight: 0,
  draw: (choose, scope) => ({ byMs: drawLongMs(choose, scope) }),
  onCall: ({ byMs }) => ({ delayMs: byMs, isLost: false }),
  disturbs: ({ byMs }, node) => ({ nodes: [node], forMs: byMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'byMs'),
  describe: ({ byMs }, victim) => `a call${victim.of} is delayed by ${byMs} ms`,
}
