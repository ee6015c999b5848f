/** The coordinator knows the id that replaces an exhausted one only after the transaction has completed. */

import { errorCode } from '../../protocol/errors.ts'
import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const nextProducerIdIsUnknown: Mutant = {
  name: 'kip-890-next-producer-id-is-unknown',
  story:
    'A producer has used up its epochs, and EndTxn gives it a new id. The coordinator refuses that id with a fatal error until the markers are written.',
  source: 'KIP-890',
  fault: 'none: a producer continues at once after the transaction of its last epoch',
  topology: withLateRequests(2),
  invariants: [
    'S15 producers are fenced for a cause',
    'S12 responses agree with the transaction state',
    'S30 transactional produces',
  ],
  replace: (rules) => ({
    transactions: {
      errorWhilePrepared: (request, state, sender) =>
        sender?.producerId === state.nextProducerId
          ? errorCode.INVALID_PRODUCER_ID_MAPPING
          : rules.transactions.errorWhilePrepared(request, state, sender),
    },
  }),
}
