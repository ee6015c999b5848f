/**
 * The records of `__transaction_state`. Each holds the whole state of one transactional id.
 *
 * key: `[type i16][body]`, value: `[version i16][body]`, or null for a tombstone. The value has versions 0 and 1; version 1 is
 * flexible, and is written from `transaction.version` 1 on (KIP-890).
 */

import { readMessage } from './codec.ts'
import { decodeVersioned, encodePrefixed } from './coordinator-records.ts'
import { Reader } from './reader.ts'
import { array, type Decoded, type Encodable, int8, int16, int32, int64, message, string } from './schema.ts'

/** The names of the states. The index is the `transactionStatus` of a record. The last two are never stored. */
export const TRANSACTION_STATUSES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const

/** The key's schema. */
export const transactionLogKey = message(
  { name: 'TransactionLogKey', apiKey: 0, versions: '0', flexible: 'none' },
  {
    transactionalId: string({ versions: '0' }),
  },
)

/** The value's schema. Timestamps are in milliseconds since the Unix epoch. */
export const transactionLogValue = message(
  { name: 'TransactionLogValue', apiKey: 0, versions: '0-1', flexible: '1+' },
  {
    producerId: int64({ versions: '0+' }),
    previousProducerId: int64({ versions: '1+', tagged: '1+', tag: 0, default: -1 }),
    nextProducerId: int64({ versions: '1+', tagged: '1+', tag: 1, default: -1 }),
    producerEpoch: int16({ versions: '0+' }),
    nextProducerEpoch: int16({ versions: '1+', tagged: '1+', tag: 3, default: -1 }),
    transactionTimeoutMs: int32({ versions: '0+' }),
    transactionStatus: int8({ versions: '0+' }),
    transactionPartitions: array(
      {
        topic: string({ versions: '0+' }),
        partitionIds: array('int32', { versions: '0+' }),
      },
      { versions: '0+', nullable: '0+' },
    ),
    transactionLastUpdateTimestampMs: int64({ versions: '0+' }),
    transactionStartTimestampMs: int64({ versions: '0+' }),
    clientTransactionVersion: int16({ versions: '1+', tagged: '1+', tag: 2, default: 0 }),
  },
)

/** A decoded record. Fields that its version lacks have their defaults. */
export interface TransactionRecord {
  readonly transactionalId: string
  /** Null for a tombstone. */
  readonly value: ({ readonly version: number } & Decoded<typeof transactionLogValue>) | null
}

/** A record to encode. */
export interface TransactionRecordInput {
  readonly transactionalId: string
  readonly value: ({ readonly version: number } & Encodable<typeof transactionLogValue>) | null
}

const KEY_TYPE = 0
const KEY_VERSION = 0

/** A record's key and value. Errors: `ProtocolError` for a version that does not exist or cannot carry the fields. */
export function encodeTransactionRecord({ transactionalId, value }: TransactionRecordInput): {
  readonly key: Uint8Array
  readonly value: Uint8Array | null
} {
  return {
    key: encodePrefixed(KEY_TYPE, transactionLogKey, KEY_VERSION, { transactionalId }),
    value: value === null ? null : encodePrefixed(value.version, transactionLogValue, value.version, value),
  }
}

/** Decodes a record, or returns undefined if its type is unknown. Errors: `ProtocolError`. */
export function decodeTransactionRecord(key: Uint8Array, value: Uint8Array | null): TransactionRecord | undefined {
  const reader = new Reader(key)
  if (reader.int16() !== KEY_TYPE) return undefined
  const { transactionalId } = readMessage(transactionLogKey, KEY_VERSION, reader)
  reader.expectEnd(transactionLogKey.name)
  return { transactionalId, value: value === null ? null : decodeVersioned(transactionLogValue, value) }
}
