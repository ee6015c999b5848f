/** Of our own numbering, for there is none: a deletion of records is answered while its new start is in memory only. */

import type { Mutant } from './mutant.ts'

export const deletionAnsweredBeforeItIsOnRecord: Mutant = {
  name: 'kip-107-deletion-answered-before-it-is-on-record',
  story:
    'DeleteRecords is acknowledged when the log start offset has moved in memory, and the checkpoint follows up to a minute later. If the broker crashes in between, the deleted records reappear.',
  source: 'KIP-107; Kafka says so where it raises the start of a log',
  fault: 'a kill or power loss after DeleteRecords was acknowledged',
  invariants: ['S1 deletions last'],
  replace: (rules) => ({
    ...rules,
    replication: { ...rules.replication, deletionSteps: ['flush', 'move-start'] },
  }),
}
