/** The facts that the model derives about transactions. Each is emitted before it is applied. */

import type { EndTxnMarker } from '../../../protocol/control-records.ts'
import type { TornTransaction } from '../../../workloads/checker/torn-transactions.ts'
import type { Batch } from '../../facts/batch.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { Excuse } from '../excuses.ts'
import type { PartitionLog } from '../nodes/node.ts'
import type { ByType } from '../view.ts'
import type { Command, SentWrite } from './commands.ts'
import type { KnownState } from './specification.ts'
import type { ProducerIdentity, StateRecord, StoredState } from './stored-state.ts'
import type { Term } from './term.ts'

/** A state that a coordinator may store next, and why. `timeout` and `markers` have further conditions, which invariants check. */
export interface Transition {
  readonly cause: Command['kind'] | 'timeout' | 'markers'
  readonly next: KnownState
}

/** Its epoch is that of its records. */
export interface Transaction extends ProducerIdentity {
  partitions: readonly string[]
  /** The end of the oldest image that any node was using when it began. */
  readonly imageEnd: number
  /** The committed PrepareCommit or PrepareAbort, which has the epoch of the markers. */
  decision?: (StateRecord & { readonly state: StoredState }) | undefined
  /** The partitions that have committed its marker. */
  readonly marked: Set<string>
}

/** What a batch meant when its leader appended it. */
export interface Placement {
  readonly transactionalId: string
  /** The committed state of that id. */
  readonly state: StoredState | undefined
  /**
   * For records, the transaction that has the partition and has not marked it yet. For a marker, the latest transaction with that
   * decision. Undefined if there is none.
   */
  readonly transaction: Transaction | undefined
  readonly marker: EndTxnMarker | undefined
  /** The placement of the producer's previous records, if they were still open. */
  readonly open: Placement | undefined
  /** Records of the old protocol whose verification was disabled, or may have come from a deposed coordinator. */
  readonly isUnverified: boolean
}

export type TransactionFact = ByType<{
  TransactionalWriteSent: { write: SentWrite }
  /** A coordinator has appended a record. `causes` are those of the `possible` transitions that lead to it. */
  TransactionStateWritten: AtNode & {
    term: Term
    record: StateRecord
    before: StateRecord | undefined
    possible: readonly Transition[]
    causes: readonly Transition[]
  }
  TransactionStateCommitted: { log: PartitionLog; record: StateRecord }
  /**
   * Records or a marker of a producer that a coordinator knows have been committed to a partition. With an `excuse`, they need not
   * agree with the coordinator's states.
   */
  TransactionalBatchCommitted: { log: PartitionLog; batch: Batch; placement: Placement; excuse: Excuse | undefined }
  /** A late request of the old protocol has taken effect in a later transaction. `partition` has records of the torn one. */
  TransactionTorn: ProducerIdentity & Pick<TornTransaction, 'transactionalId' | 'cause'> & { partition: string }
}>
