/** A retry of a stored batch is rejected as out of order instead of receiving its offsets. */

import type { Mutant } from './mutant.ts'

export const retryNotRecognised: Mutant = {
  name: 'redpanda-3039-retry-not-recognised',
  story:
    "The broker forgets a producer's batches, so a retry after a lost response looks like a gap. The producer gets OUT_OF_ORDER_SEQUENCE_NUMBER for records that are in the log.",
  source: 'Redpanda #3039; KIP-98',
  fault: 'a connection is lost after the append and before the response',
  invariants: ['S10 idempotence'],
  replace: () => ({ log: { findDuplicate: () => undefined } }),
}
