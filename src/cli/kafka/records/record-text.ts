/** Records as lines: the value alone, the key and the value with a separator, or one JSON object (`record-json.ts`). */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { jsonOf, type LineRecord, recordInJson } from '../../../record-files/record-json.ts'
import { wrongUsage } from '../../command-error.ts'
import type { Format } from '../rows.ts'

/** How records are written as lines. */
export interface LineForm {
  readonly format: Format
  /** The text between key and value in a text line. Default: text lines have no keys. */
  readonly keySeparator?: string
}

const LF = Buffer.from('\n')
const SPACE = 0x20
const TAB = 0x09
const NOTHING = new Uint8Array(0)

/** @throws {CommandError} if the options conflict. */
export function checkLineForm({ format, keySeparator }: LineForm): void {
  if (format === 'json' && keySeparator !== undefined) {
    throw wrongUsage('--key-separator is for text lines; JSON lines have a `key`')
  }
}

/** The lines of these records, each with its line end. In text, a null key or value is empty. */
export function linesOf(records: readonly ConsumedRecord[], { format, keySeparator }: LineForm): Uint8Array {
  if (format === 'json') return Buffer.from(records.map((record) => `${jsonOf(record)}\n`).join(''))
  if (keySeparator === undefined) return Buffer.concat(records.flatMap(({ value }) => [value ?? NOTHING, LF]))
  const separator = Buffer.from(keySeparator)
  return Buffer.concat(records.flatMap(({ key, value }) => [key ?? NOTHING, separator, value ?? NOTHING, LF]))
}

/** Returns the record of a line, or what is wrong with it. A blank JSON line gives undefined; an empty text line is a record. */
export function recordIn(line: Uint8Array, { format, keySeparator }: LineForm): LineRecord | string | undefined {
  if (format === 'json') return line.every((byte) => byte === SPACE || byte === TAB) ? undefined : recordInJson(line)
  if (keySeparator === undefined) return { value: line }
  const at = Buffer.from(line.buffer, line.byteOffset, line.length).indexOf(keySeparator)
  if (at < 0) return `it has no ${keySeparator} between key and value`
  return { key: line.subarray(0, at), value: line.subarray(at + Buffer.byteLength(keySeparator)) }
}
