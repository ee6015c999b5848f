/**
 * The message that triggers the fault arrives late, and so does what follows it on its connection. Other connections
 * overtake it, and it may outlive its sender.
 */

import { milliseconds, optional, trueOrFalse } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'

export interface LateMessage {
  readonly kind: 'late-message'
  readonly byMs: number
  /** Whether the sender's connection is reset at once, so that its retry overtakes the message. Default: false. */
  readonly resetsSender?: boolean
}

export const lateMessage: FaultKind<LateMessage> = {
  kind: 'late-message',
  summary: 'one message arrives late',
  fields: { byMs: milliseconds, resetsSender: optional(trueOrFalse) },
  needs: 'several-nodes',
  weight: 2,
  draw: (choose, scope) => ({
    byMs: drawLongMs(choose, scope),
    ...(choose.oneIn('resets', 2) ? { resetsSender: true } : {}),
  }),
  onMessage: ({ byMs, resetsSender = false }, earlier = { kind: 'delay', us: 0 }) =>
    earlier.kind === 'delay'
      ? { kind: 'delay', us: earlier.us + byMs * 1000, resetsSender: resetsSender || earlier.resetsSender === true }
      : earlier,
  simpler: (strike) => [
    ...(strike.resetsSender === true ? [{ ...strike, resetsSender: false }] : []),
    ...shorter(strike, 'byMs'),
  ],
  describe: ({ byMs, resetsSender }, victim) =>
    `a message on a connection${victim.of} arrives ${byMs} ms late${resetsSender === true ? ', and its sender sees a reset' : ''}`,
}
