/** Transaction markers are compacted by key, like ordinary records. */

import type { Mutant } from './mutant.ts'

export const markersCompactedByKey: Mutant = {
  name: 'kafka-14055-markers-compacted-by-key',
  story:
    "The cleaner drops a transaction marker because a later marker has the same key. The transaction's records remain, and either hang or become part of the producer's next transaction.",
  source: 'analogous to KAFKA-14055',
  fault: 'none: compaction and transactions',
  invariants: ['S20 a damaged log is recovered', 'S19 compaction', 'L7 logs are compacted'],
  replace: () => ({ log: { isCompactedByKey: () => true } }),
}
