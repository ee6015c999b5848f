/**
 * Reads the lines of `kcat -K` and of Kafka's console consumer. One separator follows each column, and only the value is required:
 *
 *     CreateTime:MS  Partition:N  Offset:N  Delivery:N  Epoch:N  name:value,… or NO_HEADERS  KEY  VALUE
 *
 * For null, the console consumer prints `null`, and kcat prints nothing or `NULL`.
 */

import { FileError } from '../file-error.ts'
import { undamaged } from './json-exports.ts'
import { isJson } from './json-records.ts'

const PLACE = /^(?:NO_TIMESTAMP|(CreateTime|LogAppendTime|Partition|Offset|Delivery|Epoch):(-?\d+|NOT_PRESENT))/
const NO_HEADERS = 'NO_HEADERS'
const HEADER = /^[\w.-]+:/
/** A key may have a colon too, as in `user:7`. */
const SURELY_HEADERS = /^(__\w+__|traceparent|content-?type):|^[\w.-]+:.*,[\w.-]+:/i
/** More columns, or quoted cells, are rather those of a spreadsheet. */
const KEY_AND_TEXT = /^[^\s"[{]+\t[^\t"][^\t]*$/
const NULLS = ['null', 'NULL', '']
/** So many brackets of a line are tried as the start of its value. */
const BRACKETS_MAX = 50

/** A tab, or the punctuation between a key and a JSON value. Returns undefined if the line shows neither. */
export function separatorIn(line: string): string | undefined {
  const head = line.slice(0, valueStart(line) ?? 0)
  if (head === '') return (PLACE.test(line) && line.includes('\t')) || KEY_AND_TEXT.test(line) ? '\t' : undefined
  const separator = head.endsWith('\t') ? '\t' : /[^\p{L}\p{N}"}\]]{1,8}$/u.exec(head)?.[0]
  if (separator === undefined) return undefined
  const key = head.slice(0, -separator.length)
  if (/^\s*[[{]/.test(head)) return isJson(key) && !/^[ ,]+$/.test(separator) ? separator : undefined
  if (key === '' && /^ +$/.test(separator)) return undefined
  return separator === '\t' || PLACE.test(key) || !/\s/.test(key) ? separator : undefined
}

export class KeyedLines {
  readonly separator: string
  /** What the one column before the value has been so far. */
  #loneColumn: 'key' | 'headers' | undefined

  constructor(separator: string) {
    this.separator = separator
  }

  /** Returns a line of `record-json.ts`. @throws {FileError} */
  read(line: string): string {
    const { separator } = this
    if (!line.includes(separator))
      throw new FileError(`it has no ${JSON.stringify(separator)} between key and value; put each record on one line`)
    const place = new Map<string | undefined, number>()
    let rest = line
    for (let found = PLACE.exec(rest); found && rest.startsWith(separator, found[0].length); found = PLACE.exec(rest)) {
      place.set(found[1], Number(found[2]))
      rest = rest.slice(found[0].length + separator.length)
    }
    const columns = this.#columnsOf(rest)
    const value = columns.pop()!
    const headers = this.#beginWithHeaders(columns) ? headersIn(columns.shift()!) : []
    if (separator === '\t' && columns.length > 1)
      throw new FileError('it has more columns than headers, a key and a value; export only those')
    const content = (text: string) => (NULLS.includes(text) ? null : text)
    return undamaged(
      JSON.stringify({
        partition: place.get('Partition'),
        offset: place.get('Offset') ?? 0,
        timestamp: place.get('CreateTime') ?? place.get('LogAppendTime'),
        key: content(columns.join(separator)),
        value: content(value),
        headers,
      }),
    )
  }

  /** The separator may also occur in a value, and in the key of a JSON value or of a tombstone. */
  #columnsOf(text: string): string[] {
    const { separator } = this
    const start = valueStart(text)
    const value = [...(start === undefined ? [] : [text.slice(start)]), ...NULLS].find((each) =>
      text.endsWith(separator + each),
    )
    if (start === 0) return [text]
    if (value !== undefined) return [...text.slice(0, -(separator + value).length).split(separator), value]
    const all = text.split(separator)
    const count = Math.min(all.length - 1, all[0] === NO_HEADERS || HEADER.test(all[0]!) ? 2 : 1)
    return [...all.slice(0, count), all.slice(count).join(separator)]
  }

  #beginWithHeaders([first = '', ...others]: readonly string[]): boolean {
    if (others.length > 0) return first === NO_HEADERS || HEADER.test(first)
    this.#loneColumn ??= first === NO_HEADERS || SURELY_HEADERS.test(first) ? 'headers' : 'key'
    if (this.#loneColumn === 'key' ? first === NO_HEADERS : first !== NO_HEADERS && !HEADER.test(first))
      throw new FileError('the column before the value may be keys or headers; export with print.key and print.headers')
    return this.#loneColumn === 'headers'
  }
}

/** Where the JSON object or array begins with which the text ends. */
function valueStart(text: string): number | undefined {
  let tries = 0
  for (const { index } of text.matchAll(/[[{]/g)) {
    if (isJson(text.slice(index))) return index
    if (++tries === BRACKETS_MAX) break
  }
  return undefined
}

function headersIn(column: string): readonly (readonly [string, string | null])[] {
  if (column === NO_HEADERS) return []
  return column.split(/,(?=[\w.-]+:)/).map((header) => {
    const at = header.indexOf(':')
    const value = header.slice(at + 1)
    return [header.slice(0, at), value === 'null' ? null : value]
  })
}
