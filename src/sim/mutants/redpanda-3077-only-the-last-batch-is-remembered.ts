/** The broker remembers one batch per producer, although five may be in flight. */

import { logRules } from '../../broker/log/rules.ts'
import type { Mutant } from './mutant.ts'

export const onlyTheLastBatchIsRemembered: Mutant = {
  name: 'redpanda-3077-only-the-last-batch-is-remembered',
  story:
    'The broker remembers only the last batch of each producer, although five may be in flight. After a lost connection, the retries of all earlier batches are rejected.',
  source: 'KAFKA-5494; analogous to Redpanda #3077',
  fault: 'a connection is lost with several batches in flight',
  invariants: ['S10 idempotence'],
  replace: () => ({
    log: { findDuplicate: (remembered, batch) => logRules.findDuplicate(remembered.slice(-1), batch) },
  }),
}
