/** What the sender needs to know about the transaction that its batches belong to. */

import type { Failure } from '../outcomes.ts'
import type { ProducerIdAndEpoch } from '../partition-queue.ts'
import type { TopicPartition } from '../topic-partition.ts'

/**
 * With `v2` (KIP-890) a leader adds its partition to the transaction, and every transaction has its own epoch. With `old`
 * (KIP-98) the producer adds the partitions, and ending a transaction does not change the epoch.
 */
export type TransactionProtocol = 'old' | 'v2'

/** The last versions of the old protocol. A broker infers the protocol from the version of each request. */
export const oldVersionsMax = { produce: 11, endTxn: 4, txnOffsetCommit: 4 } as const

/** An open transaction, as the sender sees it. */
export interface SendingTransaction {
  readonly transactionalId: string
  readonly protocol: TransactionProtocol
  readonly identity: ProducerIdAndEpoch
  /** Defined once the transaction cannot commit. Batches that are not in flight then fail with it. */
  readonly refusal: Failure | undefined
  /** Whether batches may be sent to the partition. If not, the transaction adds the partition and then wakes the sender. */
  admit(partition: TopicPartition): boolean
}

/** Returns the transaction of all pending batches. A transaction ends only after each of its batches has an outcome. */
export type CurrentTransaction = () => SendingTransaction
