/**
 * The records of a changelog that is written without transactions. Keys and values are JSON.
 *
 *     key                                value
 *     ["fence"]                          []
 *     ["row", epoch, inputOffset, key]   [value], or [] if the row was deleted
 *     ["checkpoint", epoch, inputOffset] [expectedOffset, checksum, producerId, producerEpoch, topicId]
 *
 * The epoch identifies the writer, so no two writes share a key and compaction never replaces a row with a stale or
 * uncommitted version. A tombstone removes a version when it is no longer needed. The last three values of a checkpoint
 * are optional.
 */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { ProducerIdAndEpoch } from '../../client/partition-queue.ts'
import { decodeUtf8OrEmpty } from '../../protocol/utf8.ts'
import { jsonIn } from '../../world/caught.ts'
import { ProcessorError } from './processor-error.ts'

export interface ChangelogRecord {
  readonly key: string
  readonly value: string | null
}

/** A record's key and its offset in the changelog. */
interface Stored {
  readonly id: string
  readonly offset: number
}

export interface RowVersion extends Stored {
  readonly kind: 'row'
  readonly key: string
  /** Undefined if the row was deleted. */
  readonly json: string | undefined
}

export interface Checkpoint extends Stored {
  readonly kind: 'checkpoint'
  /** The table includes all input below this offset, and no other. */
  readonly inputOffset: number
  readonly expectedOffset: number
  /** The sum of the changelog offsets of the table's rows, modulo 2^32. */
  readonly checksum: number
  readonly output: OutputIdentity | undefined
}

/** The producer with which the writer of a checkpoint sends its output. */
export interface OutputIdentity extends ProducerIdAndEpoch {
  /** The id of the changelog. In a copy on another cluster, the producer id may be somebody else's. */
  readonly topicId: string
}

export const fenceRecord: ChangelogRecord = { key: '["fence"]', value: '[]' }

/** `json` is undefined for a deleted row. */
export function rowRecord(epoch: number, inputOffset: number, key: string, json: string | undefined): ChangelogRecord {
  return { key: JSON.stringify(['row', epoch, inputOffset, key]), value: `[${json ?? ''}]` }
}

/** See `Checkpoint` for the fields. */
export function checkpointRecord(
  epoch: number,
  { inputOffset, expectedOffset, checksum }: Pick<Checkpoint, 'inputOffset' | 'expectedOffset' | 'checksum'>,
  output: OutputIdentity,
): ChangelogRecord {
  const value = [expectedOffset, checksum, output.producerId, output.epoch, output.topicId]
  return { key: JSON.stringify(['checkpoint', epoch, inputOffset]), value: JSON.stringify(value) }
}

/** @throws {ProcessorError} if no processor wrote the record */
export function decodeChangelogRecord(
  record: ConsumedRecord,
): RowVersion | Checkpoint | (Stored & { readonly kind: 'fence' | 'tombstone' }) {
  const { offset } = record
  const id = decodeUtf8OrEmpty(record.key)
  if (record.value === null) return { kind: 'tombstone', id, offset }
  if (id === fenceRecord.key) return { kind: 'fence', id, offset }
  const [kind, , inputOffset, key] = parseList(id) ?? []
  const value = parseList(decodeUtf8OrEmpty(record.value))
  if (kind === 'row' && typeof key === 'string' && value !== undefined) {
    return { kind, id, offset, key, json: JSON.stringify(value[0]) }
  }
  const [expectedOffset, checksum, producerId, epoch, topicId] = value ?? []
  if (kind === 'checkpoint' && isCount(inputOffset) && isCount(expectedOffset) && isCount(checksum)) {
    const hasOutput = isCount(producerId) && isCount(epoch) && typeof topicId === 'string'
    const output = hasOutput ? { producerId, epoch, topicId } : undefined
    return { kind, id, offset, inputOffset, expectedOffset, checksum, output }
  }
  throw foreignRecord(record)
}

/** The error for a record that this kind of changelog cannot have. */
export function foreignRecord({ topic, partition, offset }: ConsumedRecord): ProcessorError {
  return new ProcessorError(
    'INVALID_CHANGELOG',
    `offset ${offset} of ${topic}-${partition} is not a changelog record: another program writes to this topic, or the option exactlyOnce was changed. Use another applicationId.`,
  )
}

/** Whether the value is a safe integer that is not negative. */
export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}

/** Returns undefined unless the text is a JSON array. */
export function parseList(text: string): readonly unknown[] | undefined {
  const parsed = jsonIn(text)
  return Array.isArray(parsed) ? parsed : undefined
}
