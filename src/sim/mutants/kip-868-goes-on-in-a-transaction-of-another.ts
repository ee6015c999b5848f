/** A new controller does not abort an open metadata transaction. Constructed from KIP-868, not a reported bug. */

import type { Mutant } from './mutant.ts'

export const goesOnInATransactionOfAnother: Mutant = {
  name: 'kip-868-goes-on-in-a-transaction-of-another',
  story:
    'A new controller takes over in the middle of a metadata transaction and does not abort it. None of its later decisions take effect.',
  source: 'KIP-868',
  fault: 'a controller dies between two batches of a transaction',
  topology: { controllers: 3 },
  invariants: [
    'S20 problems have a cause',
    'S7 transactions end with their controller',
    'L2 everything is answered',
    'S7 answered is committed',
    'S32 topic changes',
    'S7 shown as committed',
    'S7 metadata matching',
    'assertions of the broker hold',
    'L3 the quorum has a leader and keeps it',
    'L4 brokers are unfenced and metadata converges',
  ],
  replace: () => ({ controller: { openTransaction: () => 'leave' } }),
}
