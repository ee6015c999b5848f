/** A snapshot's id has its last offset instead of its end offset. */

import type { Mutant } from './mutant.ts'

export const snapshotNamedAfterItsLastRecord: Mutant = {
  name: 'kafka-14618-snapshot-named-after-its-last-record',
  story:
    'A snapshot is named after its last record instead of the next offset. A node that loads it applies that record twice.',
  source: 'KAFKA-14618; KIP-630',
  fault: 'a snapshot is written',
  topology: { controllers: 3 },
  invariants: ['S22 snapshots', 'S7 metadata matching', 'S20 problems have a cause', 'assertions of the broker hold'],
  replace: () => ({ snapshots: { idOf: ({ offset, epoch }) => ({ endOffset: offset, epoch }) } }),
}
