/** The HTTP call that triggers the fault fails. Its request is lost if the trigger is `before`, and otherwise its response. */

import type { FaultKind } from '../../fault-kind.ts'

export interface LostCall {
  readonly kind: 'lost-call'
}

export const lostCall: FaultKind<LostCall> = {
  kind: 'lost-call',
  summary: 'an HTTP request or its response is lost',
  fields: {},
  needs: 'application',
  weight: 0,
  draw: () => ({}),
  onCall: () => ({ delayMs: 0, isLost: true }),
  describe: (_strike, victim) => `a call${victim.of} is lost`,
}
