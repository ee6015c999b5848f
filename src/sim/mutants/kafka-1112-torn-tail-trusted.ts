/** Recovery trusts the size of a batch and does not verify its checksum. */

import { batchBytes, batchMagic, MAGIC } from '../../protocol/record-batch.ts'
import type { Mutant } from './mutant.ts'

export const tornTailTrusted: Mutant = {
  name: 'kafka-1112-torn-tail-trusted',
  story:
    'Recovery accepts every batch whose size fits, without checking its checksum. Pages torn or lost in a power failure stay in the log and are served, or prevent the broker from starting.',
  source: 'analogous to KAFKA-1112',
  fault: 'a power loss with unsynced pages',
  invariants: [
    'S20 a damaged log is recovered',
    'S20 storage refinement',
    'S5 consistent read',
    'S13 no outcome is guessed',
    'S1 acknowledged records survive',
    'the broker starts on what it left',
  ],
  replace: () => ({
    log: { isBatchWhole: (bytes, at, end) => batchMagic(bytes, at) === MAGIC && batchBytes(bytes, at) === end - at },
  }),
}
