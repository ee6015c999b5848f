/** The orders that the producers of a scene write, and what the page reads back from the bytes of a batch. */

import { readEndTxnMarker } from '../../protocol/control-records.ts'
import {
  type BatchHeader,
  batchBytes,
  batchRecordCount,
  isControlBatch,
  readBatchHeader,
} from '../../protocol/record-batch.ts'
import { decompressBatch } from '../../protocol/record-batch-compression.ts'
import { decodeRecords } from '../../protocol/records.ts'
import { decodeUtf8 } from '../../protocol/utf8.ts'
import { simCodecs } from '../../sim/devices/sim-codecs.ts'
import { hexOf } from '../bytes/hex.ts'

export interface StoredRecord {
  readonly offset: number
  readonly key: string | undefined
  /** Unique per order. */
  readonly value: string
  /** Its value is null, which `value` shows as an empty text. */
  readonly isTombstone?: boolean
  /** Milliseconds since the Unix epoch. A retry does not change it. */
  readonly timestamp: number
}

export interface BatchContent {
  readonly header: BatchHeader
  readonly records: readonly StoredRecord[]
  /** The end of a transaction. Such a batch takes one offset, and has no records for applications. */
  readonly marker?: 'commit' | 'abort'
}

export interface BatchSummary extends Pick<BatchContent, 'marker'> {
  /** How many records it has for applications. */
  readonly records: number
}

const ITEMS = ['green tea', 'notebook', 'desk lamp', 'umbrella', 'headphones', 'backpack', 'rice cooker']

/** JSON of about 90 bytes, whose field names repeat from record to record as in real events. */
export function orderText(producer: string, order: number): string {
  const item = ITEMS[order % ITEMS.length]
  return JSON.stringify({ order, from: producer, item, price: (order * 7919) % 99_991, currency: 'KRW', paid: true })
}

export function orderOf({ value }: StoredRecord): { readonly order: number; readonly from: string } {
  return JSON.parse(value)
}

/** The offsets of all records in a segment file. */
export function offsetsInSegment(segment: Uint8Array): readonly number[] {
  const offsets: number[] = []
  for (let at = 0; at < segment.length; at += batchBytes(segment, at)) {
    const { records } = contentOf(segment.subarray(at, at + batchBytes(segment, at)))
    offsets.push(...records.map(({ offset }) => offset))
  }
  return offsets
}

/** A value as text. One that starts with a zero byte, as Avro from a registry's client does, is shown in hexadecimal. */
export function valueText(bytes: Uint8Array): string {
  const text = bytes[0] === 0 ? undefined : decodeUtf8(bytes)
  return text ?? hexOf(bytes)
}

/** The inverse of `valueText` for a value in hexadecimal. */
export function bytesOfValue(text: string): Uint8Array {
  return Uint8Array.from(text.split(' '), (digits) => Number.parseInt(digits, 16))
}

/** What can be said of a batch without reading its records. */
export function summaryOf(batch: Uint8Array): BatchSummary {
  if (!isControlBatch(batch, 0)) return { records: batchRecordCount(batch, 0) }
  const marker = readEndTxnMarker(batch, 0)
  return { records: 0, ...(marker && { marker: marker.isAborted ? 'abort' : 'commit' }) }
}

/** Keeps no reference to the bytes. */
export function contentOf(batch: Uint8Array): BatchContent {
  const header = readBatchHeader(batch, 0)
  const { marker } = summaryOf(batch)
  if (marker !== undefined) return { header, records: [], marker }
  const plain = decompressBatch(batch, 0, simCodecs)
  if (plain instanceof Error) throw plain
  const text = (bytes: Uint8Array | null) => (bytes === null ? undefined : decodeUtf8(bytes))
  return {
    header,
    records: Array.from(decodeRecords(plain, 0), ({ offset, timestamp, key, value }) => ({
      offset,
      timestamp,
      key: text(key),
      value: value === null ? '' : valueText(value),
      ...(value === null && { isTombstone: true }),
    })),
  }
}
