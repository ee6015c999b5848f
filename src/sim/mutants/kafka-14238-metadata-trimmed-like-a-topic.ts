/** The metadata log deletes old records even if no snapshot covers them. */

import type { Mutant } from './mutant.ts'

export const metadataTrimmedLikeATopic: Mutant = {
  name: 'kafka-14238-metadata-trimmed-like-a-topic',
  story:
    'Topic retention is applied to the metadata log and deletes records that no snapshot covers yet. A node that starts or catches up never sees them.',
  source: 'KAFKA-14238',
  fault: 'none: a log that is long enough to be trimmed',
  topology: { controllers: 3 },
  invariants: ['S22 snapshots'],
  replace: () => ({ quorum: { trimmedStart: (_snapshotEnd, committedEnd) => committedEnd } }),
}
