/** An EndTxn with the next epoch is fenced while the previous transaction completes. */

import { errorCode } from '../../protocol/errors.ts'
import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const emptyAbortIsFenced: Mutant = {
  name: 'kip-890-empty-abort-is-fenced',
  story:
    'A producer aborts its next, empty transaction while the markers of its last one are being written. The coordinator fences it instead of making it retry, and the application stops.',
  source: 'KIP-890',
  fault: 'none: a producer ends two transactions in quick succession',
  topology: withLateRequests(1),
  invariants: ['S15 producers are fenced for a cause', 'S12 responses agree with the transaction state'],
  replace: (rules) => ({
    transactions: {
      errorWhilePrepared: (request, state, sender) =>
        request === 'end' &&
        state.protocol === 2 &&
        sender?.producerId === state.producerId &&
        sender.producerEpoch === state.producerEpoch
          ? errorCode.PRODUCER_FENCED
          : rules.transactions.errorWhilePrepared(request, state, sender),
    },
  }),
}
