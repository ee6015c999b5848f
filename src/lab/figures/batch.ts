/** A map of a whole record batch: every field of its header, and each record in hexadecimal and as text. */

import { BATCH_HEADER_BYTES } from '../../protocol/record-batch.ts'
import { inBoth } from '../bilingual.ts'
import type { ByteField } from '../bytes/field-reader.ts'
import { shownValueOf } from '../bytes/field-texts.ts'
import { hexOf } from '../bytes/hex.ts'
import { batchFields, headerFields } from '../bytes/log-fields.ts'
import { type ByteBox, type ByteMap, clipped, type Words } from './figure.ts'

export interface Damage {
  /** The batch as it was written, which gives the places of the records. */
  readonly intact?: Uint8Array | undefined
  /** The position of the damaged byte. */
  readonly position?: number | undefined
  /** The header field that reveals the damage. */
  readonly field?: string | undefined
}

/** A longer key, value or unreadable part is shown only in part. */
const BYTES_MAX = 5
const RECORDS_MAX = 16
const TEXT_LENGTH_MAX = 160

/** The fields of a record, by the end of their paths. */
const recordNames: Readonly<Record<string, Words>> = {
  length: inBoth('length', '길이'),
  recordAttributes: inBoth('attr', '속성'),
  timestampDelta: inBoth('Δtime', 'Δ시각'),
  offsetDelta: inBoth('Δoffset', 'Δ오프셋'),
  'key.length': inBoth('len', '길이'),
  key: inBoth('key', '키'),
  'value.length': inBoth('len', '길이'),
  value: inBoth('value', '값'),
  headerCount: inBoth('hdrs', '헤더'),
}

/** The bytes may be cut short or invalid. */
export function batchMap(bytes: Uint8Array, { intact = bytes, position = -1, field }: Damage = {}): ByteMap {
  const boxOf = (name: Words, start: number, end: number): ByteBox => {
    const hex = Array.from(
      { length: end - start },
      (_, index) => hexOf(bytes.subarray(start + index, start + index + 1)) || '··',
    )
    return { name, hex, value: '', damaged: [position - start], isWrong: name === field }
  }
  /** It keeps the damaged byte in view. */
  const partOf = (name: Words, { start, end }: Pick<ByteField, 'start' | 'end'>, bytesMax = BYTES_MAX): ByteBox => {
    if (end - start <= bytesMax + 1) return boxOf(name, start, end)
    if (position < start + bytesMax || position >= end) {
      const box = boxOf(name, start, start + bytesMax)
      return { ...box, hex: [...box.hex, '…'], damaged: position < start + bytesMax ? box.damaged : [] }
    }
    const box = boxOf(name, position + 1 - bytesMax, position + 1)
    return { ...box, hex: ['…', ...box.hex], damaged: [bytesMax] }
  }
  /** The value is that of the intact batch, so a field that has changed shows none. */
  const numberIn = ({ start, end, value }: Pick<ByteField, 'start' | 'end' | 'value'>): string =>
    typeof value === 'number' && hexOf(bytes.subarray(start, end)) === hexOf(intact.subarray(start, end))
      ? String(value)
      : ''
  const header = headerFields(bytes).map((each) => ({
    ...boxOf(each.path[0]!, each.start, each.end),
    value: each.end > bytes.length ? '' : shownValueOf(each),
  }))
  const records = recordsIn(intact)
  if (records.length === 0) {
    const rest = { start: BATCH_HEADER_BYTES, end: bytes.length }
    if (rest.end <= rest.start) return { kind: 'bytes', sizes: [bytes.length], header, records: [] }
    const boxes = [partOf(inBoth('records, compressed or incomplete', '압축되었거나 불완전한 레코드'), rest, 15)]
    return {
      kind: 'bytes',
      sizes: [rest.start, rest.end - rest.start],
      header,
      records: [{ part: 1, boxes, text: textOf(bytes, rest) }],
    }
  }
  return {
    kind: 'bytes',
    sizes: [BATCH_HEADER_BYTES, ...records.map((fields) => fields.at(-1)!.end - fields[0]!.start)],
    header,
    records: records.slice(0, RECORDS_MAX).map((fields, index) => {
      // A null key or value has no bytes.
      const fieldOf = (name: string) =>
        fields.find(({ path }) => path.slice(4).join('.') === name) ?? { start: 0, end: 0, value: null }
      return {
        part: index + 1,
        boxes: Object.entries(recordNames).map(([name, words]) => ({
          ...partOf(words, fieldOf(name)),
          value: numberIn(fieldOf(name)),
        })),
        text: `${clipped(textOf(bytes, fieldOf('key')))}  ${textOf(bytes, fieldOf('value'))}`.trim(),
      }
    }),
  }
}

/** The fields of each record of the first batch. Their paths are `batch.0.record.N.…`. */
function recordsIn(batch: Uint8Array): readonly (readonly ByteField[])[] {
  const records: ByteField[][] = []
  for (const field of batchFields(batch)) {
    const [, index, part, record] = field.path
    if (index !== '0' || part !== 'record') continue
    records[Number(record)] ??= []
    records[Number(record)]!.push(field)
  }
  return records
}

/** As in a hex dump, a dot stands for a byte that is not text. */
function textOf(bytes: Uint8Array, { start, end }: Pick<ByteField, 'start' | 'end'>): string {
  const shown = bytes.subarray(start, Math.min(end, start + TEXT_LENGTH_MAX))
  return new TextDecoder().decode(shown).replace(/[\p{C}\ufffd]/gu, '·')
}
