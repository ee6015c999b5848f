/** DeleteRecords is acknowledged before the new log start offset is persisted. */

import type { Mutant } from './mutant.ts'

export const deletionAcknowledgedBeforeItIsPersisted: Mutant = {
  name: 'kip-107-deletion-answered-before-it-is-on-record',
  story:
    'DeleteRecords is acknowledged when the log start offset has moved in memory, and the checkpoint follows up to a minute later. If the broker crashes in between, the deleted records reappear.',
  source: 'KIP-107; UnifiedLog.maybeIncrementLogStartOffset in Apache Kafka',
  fault: 'a kill or power loss after DeleteRecords was acknowledged',
  invariants: ['S20 checkpoints are true', 'S1 deletions last'],
  replace: () => ({ replication: { deletionSteps: ['flush', 'move-start'] } }),
}
