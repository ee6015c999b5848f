/** What the records of `__transaction_state` say about a transactional id. The values are immutable. */

import { TRANSACTIONS_TOPIC } from '../../../protocol/constants.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import {
  decodeTransactionRecord,
  TRANSACTION_STATUSES,
  type TransactionRecord,
} from '../../../protocol/transaction-records.ts'
import type { Batch } from '../../facts/batch.ts'

export type Status = (typeof TRANSACTION_STATUSES)[number]

export interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
}

export interface StoredState extends ProducerIdentity {
  readonly status: Status
  readonly timeoutMs: number
  /** The names of the partitions of the transaction, sorted. */
  readonly partitions: readonly string[]
  /** Wall times of the coordinator. The start is −1 before the first transaction of an InitProducerId. */
  readonly startMs: number
  readonly updatedMs: number
  /** The version of the record. Version 0 has none of the fields below. */
  readonly format: number
  readonly transactionVersion: number
  /** The producer ids before and after the epochs of one were used up, or −1. */
  readonly previousProducerId: number
  readonly nextProducerId: number
}

/** One record of the log. All replicas and coordinators share it. */
export interface StateRecord {
  readonly transactionalId: string
  /** Undefined for a tombstone. */
  readonly state: StoredState | undefined
  readonly offset: number
  readonly leaderEpoch: number
  /** Infinite until it is committed. */
  committedUs: number
}

export function isStatePartition(name: string): boolean {
  return name.startsWith(`${TRANSACTIONS_TOPIC}-`)
}

export function isPreparing({ status }: Pick<StoredState, 'status'>): boolean {
  return status === 'PrepareCommit' || status === 'PrepareAbort'
}

/** Whether the id has no transaction in progress. */
export function isIdle(state: Pick<StoredState, 'status'>): boolean {
  return state.status !== 'Ongoing' && !isPreparing(state)
}

export function stateRecordsIn({ header: { leaderEpoch }, bytes }: Batch, committedUs: number): readonly StateRecord[] {
  return decodeRecords(bytes, 0).flatMap(({ offset, key, value }) => {
    const record = key === null ? undefined : decodeTransactionRecord(key, value)
    if (record === undefined) return []
    const state = record.value === null ? undefined : stateOf(record.value)
    return [{ transactionalId: record.transactionalId, state, offset, leaderEpoch, committedUs }]
  })
}

/** For messages: `producer 7 in epoch 2`. */
export function producerOf({ producerId, producerEpoch }: ProducerIdentity): string {
  return `producer ${producerId} in epoch ${producerEpoch}`
}

/** For messages: `Ongoing for producer 7 in epoch 2 with orders-0, orders-1`. */
export function describeState(state: StoredState | undefined): string {
  if (state === undefined) return 'unknown'
  const partitions = state.partitions.length > 0 ? ` with ${state.partitions.join(', ')}` : ''
  return `${state.status} for ${producerOf(state)}${partitions}`
}

function stateOf(value: NonNullable<TransactionRecord['value']>): StoredState {
  const { producerId, producerEpoch, previousProducerId, nextProducerId } = value
  const topics = value.transactionPartitions ?? []
  return {
    producerId,
    producerEpoch,
    previousProducerId,
    nextProducerId,
    status: TRANSACTION_STATUSES[value.transactionStatus] ?? 'Dead',
    timeoutMs: value.transactionTimeoutMs,
    partitions: topics.flatMap(({ topic, partitionIds }) => partitionIds.map((index) => `${topic}-${index}`)).sort(),
    startMs: value.transactionStartTimestampMs,
    updatedMs: value.transactionLastUpdateTimestampMs,
    format: value.version,
    transactionVersion: value.clientTransactionVersion,
  }
}
