/** A leader confirms an acknowledgement before the share coordinator has stored it. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const acceptedBeforeStored: Mutant = {
  name: 'kip-932-accepted-before-stored',
  story:
    'The leader fails just after it has confirmed an accept. The next leader finds no trace of it, and delivers the record again.',
  source: 'KIP-932',
  fault: 'a crash after the response to an acknowledgement',
  topology: withQueues(1),
  invariants: ['S61 an accept is final', 'S62 deliveries are counted'],
  replace: () => ({ queues: { acknowledgesWhen: 'received' } }),
}
