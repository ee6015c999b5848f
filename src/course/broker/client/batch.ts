/** The batches that the stages send. Each record is an order with a number, so that a message can name it. */

import { gzipSync } from 'node:zlib'
import { BATCH_FIELD, BATCH_HEADER_BYTES, COMPRESSIONS, LOG_OVERHEAD } from '../../../protocol/record-batch.ts'
import { encodeBatch } from '../../../protocol/record-batch-encode.ts'
import { assignOffsets, writeCrc } from '../../../protocol/record-batch-patch.ts'
import { crc32c } from '../../../real/crc32c.ts'

export interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
}

export interface BatchOptions {
  /** The number of records. Default 1. */
  readonly count?: number
  readonly producer?: Producer
  /** The size of each record's key, less the digits of its number, so that equal options give equal sizes. Default: no key. */
  readonly keyBytes?: number
  /** Whether it is compressed, and has numbers in the two fields that the broker sets. */
  readonly isUnusual?: boolean
}

export interface Batch {
  /** The number of its first order. */
  readonly first: number
  readonly count: number
  readonly name: string
  readonly bytes: Uint8Array
  readonly producer: Producer | undefined
}

/** The `keyBytes` of a batch just below the handout's limit. */
export const LARGEST_KEY_BYTES = 999_800

const KEY_PATTERN = Uint8Array.from({ length: 251 }, (_, at) => at)
const TIMESTAMP = 1_700_000_000_000

/** `source` goes into a header, so that the batches of two partitions never have the same bytes. */
export function batchOf(
  first: number,
  source: string,
  { count = 1, producer, keyBytes, isUnusual }: BatchOptions,
): Batch {
  const records = Array.from({ length: count }, (_, index) => ({
    timestamp: TIMESTAMP + first + index,
    key: keyBytes === undefined ? null : Buffer.alloc(keyBytes - String(first + index).length, KEY_PATTERN),
    value: Buffer.from(`order-${first + index}`),
    headers: [{ key: 'for', value: Buffer.from(source) }],
  }))
  const name = count === 1 ? `order-${first}` : `order-${first}…${first + count - 1}`
  const bytes = encodeBatch({ baseOffset: 0, records, ...producer }, crc32c)
  return { first, count, name, producer, bytes: isUnusual ? unusual(bytes) : bytes }
}

function unusual(plain: Uint8Array): Uint8Array {
  const bytes = Buffer.concat([plain.subarray(0, BATCH_HEADER_BYTES), gzipSync(plain.subarray(BATCH_HEADER_BYTES))])
  bytes.writeInt32BE(bytes.length - LOG_OVERHEAD, BATCH_FIELD.batchLength)
  bytes.writeInt16BE(COMPRESSIONS.indexOf('gzip'), BATCH_FIELD.attributes)
  assignOffsets(bytes, 0, 5_000_000_000, 77)
  writeCrc(bytes, 0, crc32c)
  return Uint8Array.from(bytes)
}

/** A copy in which one byte of the last record has changed. */
export function damaged(bytes: Uint8Array): Uint8Array {
  return bytes.map((byte, at) => (at === bytes.length - 2 ? byte ^ 1 : byte))
}

/** A copy with another `batchLength`, which the checksum does not cover. */
export function withLength(bytes: Uint8Array, batchLength: number): Uint8Array {
  const copy = Buffer.from(bytes)
  copy.writeInt32BE(batchLength, BATCH_FIELD.batchLength)
  return copy
}
