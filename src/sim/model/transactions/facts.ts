/** The facts that the model derives about transactions. Each is emitted before it is applied. */

import type { TornTransaction } from '../../../workloads/checker/torn-transactions.ts'
import type { Batch } from '../../facts/batch.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { PartitionLog } from '../partitions/partition-log.ts'
import type { Command } from './commands.ts'
import type { SentWrite } from './sent-writes.ts'
import type { KnownState } from './specification.ts'
import type { ProducerIdentity, StateRecord } from './stored-state.ts'
import type { Term } from './term.ts'
import type { Placement } from './transactions.ts'

/** A state that a coordinator may store next, and why. `timeout` and `markers` have further conditions, which invariants check. */
export interface Transition {
  readonly cause: Command['kind'] | 'timeout' | 'markers'
  readonly next: KnownState
}

export type TransactionFact =
  | { readonly type: 'TransactionalWriteSent'; readonly write: SentWrite }
  /** A coordinator has appended a record. `causes` are those of the `possible` transitions that lead to it. */
  | (AtNode & {
      readonly type: 'TransactionStateWritten'
      readonly term: Term
      readonly record: StateRecord
      readonly before: StateRecord | undefined
      readonly possible: readonly Transition[]
      readonly causes: readonly Transition[]
    })
  | { readonly type: 'TransactionStateCommitted'; readonly log: PartitionLog; readonly record: StateRecord }
  /** Records or a marker of a producer that a coordinator knows have been committed to a partition. */
  | {
      readonly type: 'TransactionalBatchCommitted'
      readonly log: PartitionLog
      readonly batch: Batch
      readonly placement: Placement
    }
  /** A late request of the old protocol has taken effect in a later transaction. `partition` has records of the torn one. */
  | (ProducerIdentity &
      Pick<TornTransaction, 'transactionalId' | 'cause'> & {
        readonly type: 'TransactionTorn'
        readonly partition: string
      })
