/**
 * Reads records as tools export them, and turns each into a line of `record-json.ts`. It takes one line at a time, so the input may
 * be endless. The first line decides between JSON and keyed lines. It knows nothing of placeholders, and renames nothing.
 */

import { FileError } from '../file-error.ts'
import { isBareValue, type LineRecord, recordInJson, syntaxProblem } from '../record-json.ts'
import { type ExportFormat, separatorOf } from './formats.ts'
import { exportedLine, isExported } from './json-exports.ts'
import { isJson, JsonSplitter } from './json-records.ts'
import { KeyedLines, separatorIn } from './keyed-lines.ts'

export interface ExportedRecord {
  /** A valid line of `record-json.ts`. */
  readonly json: string
  readonly record: LineRecord
  /** How it was read. Never `auto`. */
  readonly format: ExportFormat
  /** The line on which it begins, counted from 1. */
  readonly lineNumber: number
}

/** What the console consumer and kcat print beside the records. A terminal and `docker exec -t` mix it in. */
const STATUS_LINES = [
  /^(\^C)?(Processed a total of \d+ messages)?\s*$/,
  /^% (Reached end of topic|Auto-selecting|Group \S+ rebalanced|Waiting for group)/,
  /^\[\d{4}-\d\d-\d\d [\d:,]+\] (INFO|WARN|ERROR) /,
  /^org\.apache\.kafka\.common\.errors\.TimeoutException/,
  /^The consumer rebalance protocol \(KIP-848\)|^(Option|Warning:) --[\w.-]+ is deprecated/,
]
const RECORD_LENGTH_MAX = 8 * 2 ** 20

export class ExportReader {
  /** The line on which the current record begins. An error is about that record. */
  lineNumber = 0
  readonly #format: ExportFormat
  readonly #option: string
  #body: JsonSplitter | KeyedLines | undefined

  /** `option` is the name under which the user can give another format. */
  constructor(format: ExportFormat, option: string) {
    this.#format = format
    this.#option = option
  }

  /** Yields the records that end in this line. @throws {FileError} */
  *read(line: string, number: number): Generator<ExportedRecord> {
    if (!(this.#body instanceof JsonSplitter) || this.#body.pendingLength === 0) this.lineNumber = number
    if (STATUS_LINES.some((status) => status.test(line))) return
    if (this.#format === 'lines') return yield this.#checked(JSON.stringify({ value: line }), 'lines')
    this.#body ??= this.#bodyOf(line)
    const body = this.#body
    if (body instanceof KeyedLines)
      return yield this.#checked(body.read(line), body.separator === '\t' ? 'console' : `key${body.separator}value`)
    // A value on a line of its own keeps its white space.
    const isWhole = !body.isOpen && /^\s*(\{|null)/.test(line) && isJson(line)
    for (const json of isWhole ? [line.trim()] : body.split(line)) {
      const record = this.#recordOf(json)
      if (body.arrayCount > 1 && record.format === 'values' && this.#format === 'auto')
        throw new FileError(
          `there are several arrays; set ${this.#option} to lines if each is one value, or to values if their elements are`,
        )
      yield record
      this.lineNumber = number
    }
    if (body.pendingLength > RECORD_LENGTH_MAX)
      throw new FileError('its JSON does not end within 8 MiB; check its brackets')
  }

  /** @throws {FileError} if the last record is incomplete */
  end(): void {
    if (this.#body instanceof JsonSplitter && this.#body.isOpen)
      throw new FileError(
        'it is not JSON, because a bracket or a quote is never closed; check that the file is complete',
      )
  }

  #bodyOf(line: string): JsonSplitter | KeyedLines {
    const separator = this.#format === 'auto' ? separatorIn(line) : separatorOf(this.#format)
    if (separator !== undefined) return new KeyedLines(separator)
    if (/^\s*([[{]|null$)/.test(line)) return new JsonSplitter()
    throw new FileError(
      `it is not JSON, and it is unclear whether it has a key; set ${this.#option} to lines if each line is a value, or to key:value with your separator. Export a table as JSON`,
    )
  }

  #recordOf(json: string): ExportedRecord {
    const problem = syntaxProblem(json)
    if (problem !== undefined)
      throw new FileError(`${problem}; correct it, or set ${this.#option} to lines for plain text`)
    const format = this.#format
    if (format === 'records' || (format === 'auto' && isExported(json)))
      return this.#checked(exportedLine(json), 'records')
    if (format === 'values' || !json.startsWith('{') || isBareValue(json))
      return this.#checked(`{"value": ${json}}`, 'values')
    return this.#checked(json, 'records')
  }

  #checked(json: string, format: ExportFormat): ExportedRecord {
    const advice = `it may be a record or a value, so set ${this.#option} to records or to values`
    const record = recordInJson(Buffer.from(json), advice)
    if (typeof record === 'string') throw new FileError(record)
    return { json, record, format, lineNumber: this.lineNumber }
  }
}

export interface TextOptions {
  /** Names the file in messages. */
  readonly path: string
  readonly format: ExportFormat
  readonly option: string
  /** The text is only the start of a file, so an incomplete last record is left out. */
  readonly isCut?: boolean
}

/** Reads only as far as the caller iterates. @throws {FileError} */
export function* exportedRecords(
  text: string,
  { path, format, option, isCut }: TextOptions,
): Generator<ExportedRecord> {
  const reader = new ExportReader(format, option)
  let number = 0
  try {
    for (const [, line, end] of text.matchAll(/\ufeff*([^\r\n]*)(\r\n?|\n|$)/g))
      if (!isCut || end !== '' || number === 0) yield* reader.read(line!, ++number)
    if (!isCut) reader.end()
  } catch (error) {
    throw error instanceof FileError ? new FileError(`line ${reader.lineNumber} of ${path}: ${error.message}`) : error
  }
}

/** Whether a text that is about to be sent as a value is rather a whole record, as a tool exports it. */
export function looksExported(text: string): boolean {
  return isJson(text) ? isExported(text.trim()) : /[}\]]$/.test(text) && separatorIn(text) !== undefined
}
