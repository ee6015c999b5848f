/** The state of one transactional id, and its record in `__transaction_state`. States are immutable. */

import { ProtocolError } from '../../protocol/protocol-error.ts'
import { NONE } from '../../protocol/record-batch.ts'
import {
  encodeTransactionRecord,
  TRANSACTION_STATUSES,
  type TransactionRecord,
} from '../../protocol/transaction-records.ts'
import type { NewRecord } from '../coordinator/shard.ts'

export type TransactionStatus = Exclude<(typeof TRANSACTION_STATUSES)[number], 'Dead' | 'PrepareEpochFence'>

/** Partition indexes by topic name. */
export type TransactionPartitions = ReadonlyMap<string, ReadonlySet<number>>

export interface ProducerEpoch {
  readonly producerId: number
  readonly producerEpoch: number
}

export interface TransactionState extends ProducerEpoch {
  readonly status: TransactionStatus
  /** The producer id that the last transition replaced because its epochs were exhausted, or −1. */
  readonly previousProducerId: number
  /** The producer id that replaces the current one when the prepared transaction completes, or −1. */
  readonly nextProducerId: number
  /** The epoch with which the producer may retry InitProducerId, or −1. As in Kafka, it is not stored. KIP-360. */
  readonly lastProducerEpoch: number
  readonly timeoutMs: number
  readonly partitions: TransactionPartitions
  /** When the current or last transaction added its first partition, or −1. Milliseconds since the Unix epoch. */
  readonly startMs: number
  readonly updatedMs: number
  /** 2 if the last request used the protocol of `transaction.version` 2, and 0 otherwise. */
  readonly protocol: number
}

/** The highest producer epoch. No producer gets it, so that the coordinator can always fence one. */
export const EPOCH_MAX = 0x7fff

/** Whether the outcome is decided and its markers are not yet known to be written. */
export function isPrepared({ status }: TransactionState): boolean {
  return status === 'PrepareCommit' || status === 'PrepareAbort'
}

/** Whether no transaction is open or being completed. */
export function isIdle(state: TransactionState): boolean {
  return state.status !== 'Ongoing' && !isPrepared(state)
}

/** Encodes a state, or a tombstone for undefined. `level` is the cluster's `transaction.version`. */
export function recordOf(transactionalId: string, state: TransactionState | undefined, level: number): NewRecord {
  if (state === undefined) return encodeTransactionRecord({ transactionalId, value: null })
  const { producerId, producerEpoch, status } = state
  // Version 0 has no room for the protocol, which a client may use before this broker has seen the level rise.
  const isFlexible = level >= 1 || state.protocol !== 0
  const partitions = [...state.partitions].map(([topic, indexes]) => ({ topic, partitionIds: [...indexes] }))
  const value = {
    version: isFlexible ? 1 : 0,
    producerId,
    producerEpoch,
    previousProducerId: isFlexible ? state.previousProducerId : NONE,
    nextProducerId: state.nextProducerId,
    transactionTimeoutMs: state.timeoutMs,
    transactionStatus: TRANSACTION_STATUSES.indexOf(status),
    transactionPartitions: status === 'Empty' ? null : partitions,
    transactionLastUpdateTimestampMs: state.updatedMs,
    transactionStartTimestampMs: state.startMs,
    clientTransactionVersion: state.protocol,
  }
  return encodeTransactionRecord({ transactionalId, value })
}

/** The state that a record stores, or undefined if it deletes the id. @throws {ProtocolError} if no coordinator writes such a record. */
export function stateOf({ value }: TransactionRecord): TransactionState | undefined {
  if (value === null) return undefined
  const { producerId, producerEpoch, previousProducerId, transactionStatus } = value
  const status = TRANSACTION_STATUSES[transactionStatus]
  if (status === 'Dead') return undefined
  if (status === undefined || status === 'PrepareEpochFence' || producerId < 0 || producerEpoch < 0) {
    const what = `status ${transactionStatus} with producer id ${producerId} and epoch ${producerEpoch}`
    throw new ProtocolError('MALFORMED', 0, `${what} is not the state of a transaction`)
  }
  const protocol = value.clientTransactionVersion >= 2 ? 2 : 0
  const state: TransactionState = {
    status,
    producerId,
    producerEpoch,
    previousProducerId,
    protocol,
    nextProducerId: NONE,
    lastProducerEpoch: NONE,
    timeoutMs: value.transactionTimeoutMs,
    partitions: new Map(),
    startMs: value.transactionStartTimestampMs,
    updatedMs: value.transactionLastUpdateTimestampMs,
  }
  if (isIdle(state)) return state
  const listed = (value.transactionPartitions ?? []).map(({ topic, partitionIds }) => [topic, partitionIds] as const)
  const nextProducerId = isPrepared(state) && protocol === 2 ? Math.max(value.nextProducerId, NONE) : NONE
  return { ...state, nextProducerId, partitions: mergedPartitions(listed) }
}

/** Merges lists of partitions, in which topics and indexes may repeat. Topics without partitions are left out. */
export function mergedPartitions(lists: Iterable<readonly [string, Iterable<number>]>): TransactionPartitions {
  const merged = new Map<string, Set<number>>()
  for (const [topic, indexes] of lists) {
    for (const index of indexes) merged.set(topic, (merged.get(topic) ?? new Set<number>()).add(index))
  }
  return merged
}
