/** A leader leaves it to share consumers to skip aborted records. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const abortedRecordDelivered: Mutant = {
  name: 'kip-932-aborted-record-delivered',
  story:
    'A share fetch has no list of aborted transactions, so a read_committed group processes jobs that were never committed.',
  source: 'KIP-932',
  fault: 'none: an aborted transaction',
  topology: withQueues(1),
  invariants: ['S63 share groups get committed records'],
  replace: () => ({ queues: { skipsAborted: false } }),
}
