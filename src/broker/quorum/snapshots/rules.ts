/** The safety rules for snapshots. `snapshotRules` has the correct ones; a mutant replaces one of them. */

import type { SnapshotId } from './snapshot-id.ts'

/** The steps that make a written snapshot durable. */
export type SnapshotStep = 'sync-file' | 'rename' | 'sync-directory'

export interface SnapshotRules {
  /**
   * The id of a snapshot, given the last record that it covers. The offset is exclusive: a replica continues with the
   * record at that offset, and would otherwise apply a record twice or skip one. KAFKA-14618.
   */
  idOf(lastContained: { readonly offset: number; readonly epoch: number }): SnapshotId
  /**
   * The steps after the last write, in order. The final name implies a complete file, so the data is synced before the
   * rename. The log may be trimmed only once the name is durable too. KIP-630.
   */
  readonly completionSteps: readonly SnapshotStep[]
}

export const snapshotRules: SnapshotRules = {
  idOf: ({ offset, epoch }) => ({ endOffset: offset + 1, epoch }),
  completionSteps: ['sync-file', 'rename', 'sync-directory'],
}
