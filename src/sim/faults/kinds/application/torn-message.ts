/**
 * The connection is reset when half of the message that triggers the fault has arrived. No generator draws it, because it
 * tests the client library instead of the application.
 */

import type { FaultKind } from '../../fault-kind.ts'

export interface TornMessage {
  readonly kind: 'torn-message'
}

export const tornMessage: FaultKind<TornMessage> = {
  kind: 'torn-message',
  summary: 'a connection is reset in the middle of a message',
  fields: {},
  needs: 'application',
  weight: 0,
  draw: () => ({}),
  onMessage: () => ({ kind: 'torn' }),
  describe: (_strike, victim) => `a connection${victim.of} is reset in the middle of a message`,
}
