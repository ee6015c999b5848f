/** The message that triggers the fault is lost. Under TCP, that means that both sides see their connection reset. */

import type { FaultKind } from '../../fault-kind.ts'

export interface LostMessage {
  readonly kind: 'lost-message'
}

export const lostMessage: FaultKind<LostMessage> = {
  kind: 'lost-message',
  summary: 'one message is lost with its connection',
  fields: {},
  weight: 3,
  draw: () => ({}),
  onMessage: () => ({ kind: 'reset' }),
  describe: (_strike, victim) => `a connection${victim.of} is reset, and the message on it is lost`,
}
