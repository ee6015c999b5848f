/**
 * Reads the lines of `kcat -K` and of Kafka's console consumer. One separator follows each column, and only the value is required:
 *
 *     CreateTime:MS  Partition:N  Offset:N  Delivery:N  Epoch:N  name:value,… or NO_HEADERS  KEY  VALUE
 *
 * Neither tool escapes anything, so a line is taken only if it can be split in one way, or if a key or value that is JSON shows
 * where it ends. All lines must have the same columns. For null, the console consumer prints `null`. kcat prints nothing or `NULL`,
 * both for null and for what is empty.
 */

import { FileError } from '../file-error.ts'
import { undamaged } from './export-content.ts'
import type { Reading } from './formats.ts'
import { isJson } from './json-records.ts'

type Columns = 'key' | 'headers' | 'headers+key' | 'nothing'
type Header = readonly [name: string, value: string | null]

const PLACE = /^(?:NO_TIMESTAMP|(CreateTime|LogAppendTime|Partition|Offset|Delivery|Epoch):(-?\d+|NOT_PRESENT))/
const NO_HEADERS = 'NO_HEADERS'
/** A key may have a colon too, as in `user:7`. */
const MAYBE_HEADERS = /^[^:"[{][^:]*:/
const SURELY_HEADERS = /^(__\w+__|traceparent|content-?type):/i
/** More columns, or quoted cells, are rather those of a spreadsheet. */
const KEY_AND_TEXT = /^[^\s"[{]+\t[^\t"][^\t]*$/
/** Any other run of punctuation may begin with the end of the key. */
const USUAL_SEPARATOR = /^([^_]| \S{1,3} |[:,;] |[-=]>)$/u
const NULLS = ['null', 'NULL', '']
/** Of a key that has separators. */
const KEY_LENGTH_MAX = 200
/** So many brackets of a line are tried as the start or the end of JSON. */
const BRACKETS_MAX = 50

/** A tab, or the punctuation between a key and a JSON value. Returns undefined if the line shows neither. */
export function separatorIn(line: string): string | undefined {
  const head = line.slice(0, valueStart(line) ?? 0)
  if (line.endsWith('\t') && /^[[{]/.test(line) && isJson(line)) return '\t'
  if (head === '') return (PLACE.test(line) && line.includes('\t')) || KEY_AND_TEXT.test(line) ? '\t' : undefined
  if (head.endsWith('\t')) return /^\s*[[{]/.test(head) && !isJson(head) ? undefined : '\t'
  const run = /[^\p{L}\p{N}"}\]]{1,8}$/u.exec(head.slice(-9))?.[0] ?? ''
  // A key in base64 ends with `=`, and that of a window or a class with `)`.
  const separator = /^[=)]+[:|;,]$/.test(run) ? run.at(-1)! : run
  if (!USUAL_SEPARATOR.test(separator)) return undefined
  const key = head.slice(0, -separator.length)
  if (/^\s*[[{]/.test(head)) return isJson(key) && !/^[ ,]+$/.test(separator) ? separator : undefined
  if (key === '' && separator === ' ') return undefined
  return PLACE.test(key) || !/\s/.test(key) ? separator : undefined
}

export class KeyedLines {
  readonly separator: string
  /** Whether the value of the last line was JSON or null, after which white space means nothing. */
  isValueClosed = false
  readonly #reading: Reading
  #placeNames: string | undefined
  #columns: Columns | undefined
  #areColumnsCertain: boolean
  #isConsole: boolean
  /** Into how many parts separators divide the last key that had a JSON value. */
  #keyParts = 0
  /** How a null key has been written. */
  #nullKey: string | undefined

  constructor(separator: string, reading: Reading) {
    this.separator = separator
    this.#reading = reading
    this.#columns = reading.option('columns') as Columns | undefined
    this.#areColumnsCertain = this.#columns !== undefined || reading.use === 'payload'
    this.#isConsole = reading.name === 'console'
  }

  /** Returns a line of `record-json.ts`. @throws {FileError} */
  read(line: string): string {
    const { separator } = this
    if (!line.includes(separator)) throw this.#withoutSeparator()
    const place = new Map<string, number>()
    let rest = line
    for (let found = PLACE.exec(rest); found && rest.startsWith(separator, found[0].length); found = PLACE.exec(rest)) {
      const name = found[2] === undefined || found[1]!.endsWith('Time') ? 'time' : found[1]!
      if (place.has(name)) break
      place.set(name, Number(found[2]))
      rest = rest.slice(found[0].length + separator.length)
    }
    this.#checkPlace([...place.keys()].join(), rest)
    const columns = this.#columnsOf(rest, place.size > 0)
    const headersEnd = columns.startsWith('headers') ? rest.indexOf(separator) : -1
    const headers = headersEnd < 0 ? [] : this.#headersIn(rest.slice(0, headersEnd))
    if (headersEnd >= 0) rest = rest.slice(headersEnd + separator.length)
    const [key, value] = columns.endsWith('key')
      ? this.#split(rest, headers.length > 0)
      : [undefined, this.#whole(rest)]
    if (/^"[[{]""/.test(value)) throw new FileError('its value has the quotes of a spreadsheet; export it as JSON')
    const isJsonValue = valueStart(value) === 0
    this.isValueClosed = isJsonValue || value === 'null'
    if (isJsonValue && key !== undefined && key !== '') this.#keyParts = key.split(separator).length
    const record = {
      partition: place.get('Partition'),
      offset: place.get('Offset') ?? 0,
      timestamp: place.get('time'),
      key: key === undefined ? null : this.#keyIn(key),
      value: this.#valueIn(value),
      headers,
    }
    return undamaged(JSON.stringify(record), this.#reading)
  }

  /** @throws {FileError} if no line has shown what the columns are */
  checkColumns(): void {
    if (!this.#areColumnsCertain) throw this.#columnsDoubt()
  }

  #checkPlace(names: string, rest: string): void {
    this.#placeNames ??= names
    if (names !== '') this.#isConsole = true
    if (names !== this.#placeNames)
      throw new FileError('it has other columns than the first record; if a value has line breaks, export it as JSON')
    if (names !== '' && (rest === NO_HEADERS || PLACE.exec(rest)?.[0] === rest))
      throw new FileError('it has no value; export the records with print.value=true')
  }

  /** The columns before the value. The first line suggests them, and any line may confirm them. */
  #columnsOf(text: string, hasPlace: boolean): Columns {
    if (this.#reading.option('columns') !== undefined) return this.#columns!
    const { separator } = this
    const start = valueStart(text, separator)
    const before = text.slice(0, start).split(separator).slice(0, -1)
    const [first = ''] = before
    const isSure = first === NO_HEADERS || SURELY_HEADERS.test(first)
    // The format `key:value` says that the only column is the key.
    const isNamedKey = this.#reading.name.startsWith('key') && !hasPlace && before.length === 1
    const mayBeHeaders = isSure || (MAYBE_HEADERS.test(first) && !isNamedKey)
    const suggested = before.length === 1 ? (isSure ? 'headers' : 'key') : mayBeHeaders ? 'headers+key' : 'key'
    this.#columns ??= before.length === 0 ? 'nothing' : suggested
    const columns = this.#columns
    const hasHeaders = columns.startsWith('headers')
    if (hasHeaders ? !(isSure || MAYBE_HEADERS.test(first)) : first === NO_HEADERS) throw this.#columnsDoubt()
    if (first === NO_HEADERS) this.#isConsole = true
    // Keys have no tabs, but they may have other separators.
    const isJsonAfterTabs = separator === '\t' && start !== undefined
    if (hasHeaders ? isSure || isJsonAfterTabs : !mayBeHeaders) this.#areColumnsCertain = true
    return columns
  }

  /** Splits a key from a value. */
  #split(text: string, hasHeaders: boolean): readonly [string, string] {
    const { separator } = this
    const at = (index: number) => [text.slice(0, index), text.slice(index + separator.length)] as const
    const first = text.indexOf(separator)
    const last = text.lastIndexOf(separator)
    if (first < 0) throw this.#withoutSeparator()
    const chosen = this.#reading.option('split')
    if (chosen !== undefined) return at(chosen === 'first' ? first : last)
    const keyEnd = jsonKeyEnd(text, separator)
    const start = valueStart(text, separator)
    if (keyEnd === undefined && start === 0) throw this.#withoutSeparator()
    const beforeJson = start === undefined ? -1 : text.lastIndexOf(separator, start - separator.length)
    const isJsonValue = beforeJson >= 0 && /^ *$/.test(text.slice(beforeJson + separator.length, start))
    if (keyEnd !== undefined && (isJsonValue ? beforeJson === keyEnd : separator !== '\t')) return at(keyEnd)
    if (isJsonValue && (beforeJson === first || (!hasHeaders && this.#isOneKey(text.slice(0, beforeJson)))))
      return at(beforeJson)
    if (first === last && start === undefined) return at(first)
    // After a JSON value with a key of the same shape, a line that ends like a tombstone is one.
    const [key, value] = at(last)
    const isNull = this.#reading.meansNull(value, 'value') ?? NULLS.includes(value)
    if (isNull && key.split(separator).length === this.#keyParts && !hasHeaders && this.#isOneKey(key))
      return [key, value]
    throw this.#reading.doubt(`it is unclear which ${JSON.stringify(separator)} ends its key`, {
      'split=first': 'if no key has one',
      'split=last': 'if no value has one. Export other columns as JSON',
    })
  }

  /** Whether a text with separators is a key such as `user:7`, and not several columns of `kcat -f`. */
  #isOneKey(text: string): boolean {
    const { separator } = this
    if (separator === '\t') return false
    if (this.#reading.name !== 'auto') return !this.#isConsole || separator !== ':' || text.split(':').length === 2
    const pattern = separator === '-' ? /^\w*[a-z][\w-]*$/i : /^(?!key:)[a-z][\w.-]*:[\w.@-]+$/i
    return ':-'.includes(separator) && text.length <= KEY_LENGTH_MAX && pattern.test(text)
  }

  /** The value of a line without a key. */
  #whole(text: string): string {
    if (valueStart(text, this.separator) === 0 || !text.includes(this.separator) || this.#reading.option('columns'))
      return text
    throw this.#columnsDoubt()
  }

  #keyIn(text: string): string | null {
    const reading = this.#reading
    const isNull = reading.meansNull(text, 'key')
    if (isNull !== undefined) return isNull ? null : text
    if (this.#isConsole ? text !== 'null' : !NULLS.includes(text)) return text
    this.#nullKey ??= text
    if (text === this.#nullKey) return null
    throw reading.doubt(`there are the keys "${this.#nullKey}" and "${text}", and only one can stand for null`, {
      [`key.null=${this.#nullKey}`]: 'for the first',
      [`key.null=${text}`]: 'for the second',
    })
  }

  #valueIn(text: string): string | null {
    const reading = this.#reading
    const isNull = reading.meansNull(text, 'value')
    if (isNull !== undefined) return isNull ? null : text
    if (this.#isConsole || !NULLS.includes(text)) return text === 'null' ? null : text
    const isOfConsole = text === 'null' && (this.#nullKey ?? (this.separator === '\t' ? 'null' : '')) === 'null'
    return isOfConsole ? null : reading.assumeTombstone(text)
  }

  #headersIn(column: string): readonly Header[] {
    if (column === NO_HEADERS) return []
    const given = this.#reading.option('headers.separator')
    const isJsonHeader = isJson(column.slice(column.indexOf(':') + 1))
    const written =
      given === undefined ? (isJsonHeader ? [column] : column.split(/,(?=[\w.-]+:)/)) : column.split(given)
    return written.map((header) => {
      const at = header.indexOf(':')
      const value = header.slice(at + 1)
      // A comma or a colon may belong to a name, to a value, or to neither.
      const isUnclear =
        at < 0 ||
        (given === undefined &&
          !isJson(value) &&
          (/^[^,;|]*[,;|].*:|^[[{"]|^\/\//s.test(value) || header.slice(0, at).includes(',')))
      if (isUnclear)
        throw this.#reading.doubt('it is unclear where one of its headers ends. Export them as JSON', {
          'headers.separator=TEXT': 'if the console consumer had that property',
        })
      return [header.slice(0, at), (this.#reading.meansNull(value, 'value') ?? value === 'null') ? null : value]
    })
  }

  #withoutSeparator(): FileError {
    return new FileError(
      `it has no ${JSON.stringify(this.separator)} between key and value; if a value has line breaks, export it as JSON`,
    )
  }

  #columnsDoubt(): FileError {
    return this.#reading.doubt('the columns before the value may be keys or headers', {
      'columns=key': 'for keys',
      'columns=headers': 'for headers',
      'columns=headers+key': 'for both',
    })
  }
}

/** Where the JSON object or array begins with which the text ends. A separator that is white space is no part of it. */
function valueStart(text: string, separator = '\t'): number | undefined {
  if (text.endsWith(separator) || !/[}\]]$/.test(text.trimEnd())) return undefined
  let tries = 0
  for (const { index } of text.matchAll(/[[{]/g)) {
    if (isJson(text.slice(index))) return index
    if (++tries === BRACKETS_MAX) break
  }
  return undefined
}

/** Where the JSON object or array ends with which the text begins, if a separator follows it. */
function jsonKeyEnd(text: string, separator: string): number | undefined {
  if (!/^[[{]/.test(text)) return undefined
  let tries = 0
  for (const { index } of text.matchAll(/[}\]]/g)) {
    if (!text.startsWith(separator, index + 1)) continue
    if (isJson(text.slice(0, index + 1))) return index + 1
    if (++tries === BRACKETS_MAX) break
  }
  return undefined
}
