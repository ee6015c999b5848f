/** The controller accepts requests from a broker's previous incarnation. */

import type { Mutant } from './mutant.ts'

export const aRequestOfAnEarlierLife: Mutant = {
  name: 'kafka-7235-a-request-of-an-earlier-life',
  story:
    'A broker restarts while a request from its previous incarnation is in flight. The controller attributes the request to the new incarnation, and extends its session or shuts it down.',
  source: 'KIP-631; analogous to KAFKA-7235',
  fault: 'a late heartbeat, and a restart of its sender',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S8 earlier lives are refused',
    'S21 leaders are elected by the rules',
    'S21 brokers are fenced and unfenced for a reason',
    'S21 ISRs change for a reason',
  ],
  replace: () => ({ controller: { isBrokerEpochCurrent: () => true } }),
}
