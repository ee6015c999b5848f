/**
 * Reads records as tools export them, and turns each into a line of `record-json.ts`. A file is taken exactly, or it is refused with
 * the option that settles the doubt. It takes one line at a time, so the input may be endless. The first line decides between JSON
 * and keyed lines. It knows nothing of placeholders, and renames nothing.
 */

import { FileError } from '../file-error.ts'
import { isBareValue, type LineRecord, recordInJson, syntaxProblem } from '../record-json.ts'
import { literal } from './export-content.ts'
import { fieldWithRecords, isExported, mayBeRecord, quoted } from './export-fields.ts'
import { type ExportFormat, type ExportUse, type FormatName, Reading } from './formats.ts'
import { JsonExport, lambdaRecords } from './json-exports.ts'
import { isJson, JsonSplitter } from './json-records.ts'
import { KeyedLines, separatorIn } from './keyed-lines.ts'

export interface ExportedRecord {
  /** A valid line of `record-json.ts`. */
  readonly json: string
  readonly record: LineRecord
  /** How it was read. Never `auto`. */
  readonly format: FormatName
  /** The line on which it begins, counted from 1. */
  readonly lineNumber: number
  /** Whether the export says that the topic had other bytes, such as Avro, which the tool has decoded. */
  readonly isDecoded: boolean
  /** What has been assumed of this record or an earlier one. It is never set for a copy. */
  readonly assumption?: string | undefined
}

/** What the console consumer and kcat print beside the records. A terminal and `docker exec -t` mix it in. */
const STATUS_LINES = [
  /^(\^C|(\^C)?Processed a total of \d+ messages) *$/,
  /^% (Reached end of topic \S+ \[\d+\]|Auto-selecting \w+ mode|Group \S+ rebalanced|Waiting for group)[^\t]*$/,
  /^\[\d{4}-\d\d-\d\d [\d:,]+\] (INFO|WARN|ERROR) .*\((org\.apache\.)?kafka\.[\w.$]+\)$/,
  /^org\.apache\.kafka\.common\.errors\.TimeoutException$/,
  /^(The consumer rebalance protocol \(KIP-848\)|(Option|Warning:) --[\w.-]+ is deprecated)[^\t]*$/,
]
const RECORD_LENGTH_MAX = 8 * 2 ** 20
/** The first row of a table. */
const COLUMN_TITLES = /^"?(key|offset|partition|timestamp|topic)"?(\W+"?\w+)*\W+(value|message|payload)"?$/i

export class ExportReader {
  /** The line on which the current record begins. An error is about that record. */
  lineNumber = 0
  readonly #reading: Reading
  #body: JsonSplitter | KeyedLines | undefined
  #firstLineNumber = 0
  #isFirstCrLf: boolean | undefined
  /** Which kinds of JSON objects there have been. */
  readonly #kinds = new Set<'export' | 'value'>()

  /** `option` is the name under which the user can give another format. */
  constructor(format: ExportFormat, option: string, use: ExportUse) {
    this.#reading = new Reading(format, option, use)
  }

  /** Yields the records that end in this line. `isCrLf` is undefined if it has no line end. @throws {FileError} */
  *read(line: string, number: number, isCrLf: boolean | undefined): Generator<ExportedRecord> {
    if (!(this.#body instanceof JsonSplitter) || this.#body.pendingLength === 0) this.lineNumber = number
    if (this.#isSkipped(line)) return
    if (this.#reading.name === 'lines') {
      this.#checkText(line, isCrLf, isJson(line))
      return yield this.#checked(
        JSON.stringify({ value: this.#reading.meansNull(line, 'value') ? null : line }),
        'lines',
      )
    }
    this.#firstLineNumber ||= number
    this.#body ??= this.#bodyOf(line)
    const body = this.#body
    // Files that were joined have a byte-order mark each.
    if (body instanceof JsonSplitter) return yield* this.#readJson(body, line.replace(/^\ufeff+/, ''), number)
    this.#checkText(line, isCrLf, /[}\]]$/.test(line))
    yield this.#checked(body.read(line), body.separator === '\t' ? 'console' : `key${body.separator}value`)
  }

  /** @throws {FileError} if the lines so far have left open what they mean */
  checkMeaning(): void {
    if (!(this.#body instanceof KeyedLines)) return
    this.lineNumber = this.#firstLineNumber
    this.#body.checkColumns()
  }

  /** @throws {FileError} as `checkMeaning` does, or if the last record is incomplete */
  end(): void {
    this.checkMeaning()
    if (this.#body instanceof JsonSplitter && this.#body.isOpen)
      throw new FileError(
        'it is not JSON, because a bracket or a quote is never closed; check that the file is complete',
      )
  }

  #isSkipped(line: string): boolean {
    const reading = this.#reading
    const body = this.#body
    const isLines = reading.name === 'lines'
    if (body instanceof JsonSplitter ? line.trim() === '' : /^\ufeff* *$/.test(line)) {
      const choice = reading.option('blank') ?? (reading.use === 'payload' ? 'skip' : undefined)
      if (isLines && choice === undefined)
        throw reading.doubt('it is blank', { 'blank=keep': 'if it is a value', 'blank=skip': 'if it is not' })
      if (body instanceof KeyedLines && !body.endedInJson && choice !== 'skip')
        throw reading.doubt('it is blank, so the value before it may end with a line break. Export it as JSON', {
          'blank=skip': 'to skip blank lines',
        })
      return !isLines || choice === 'skip'
    }
    if (!STATUS_LINES.some((status) => status.test(line))) return false
    if (isLines && reading.option('status') === undefined)
      throw reading.doubt('it looks like a status line of kcat or the console consumer', {
        'status=keep': 'if it is a value',
        'status=skip': 'if it is not',
      })
    return reading.option('status') !== 'keep'
  }

  /** Text has no escapes, so a character that may belong to the file and not to a record is refused. */
  #checkText(line: string, isCrLf: boolean | undefined, endsInJson: boolean): void {
    const advice = 'or export the records as JSON'
    if (/^(\0[^\0]){4}|^([^\0]\0){4}/.test(line) && this.#isFirstCrLf === undefined)
      throw new FileError(`it looks like UTF-16 without a byte-order mark; save it as UTF-8, ${advice}`)
    if (line.includes('\r'))
      throw new FileError(
        `it has a carriage return alone, which may be data or a line end; end all lines with LF or CR LF, ${advice}`,
      )
    if (line.startsWith('\ufeff')) throw new FileError(`it begins with a byte-order mark; remove that, ${advice}`)
    this.#isFirstCrLf ??= isCrLf
    if (isCrLf !== undefined && isCrLf !== this.#isFirstCrLf && !endsInJson && this.#reading.use !== 'payload')
      throw new FileError(
        `some lines end with CR LF and some with LF, so a carriage return may be data; use one line end, ${advice}`,
      )
  }

  #bodyOf(line: string): JsonSplitter | KeyedLines {
    const reading = this.#reading
    if (reading.name === 'auto' && line.length < 200 && COLUMN_TITLES.test(line))
      throw new FileError('it looks like the column titles of a table; export the records as JSON')
    // With a carriage return in the line, its first part may show the separator. A later check then names the cause.
    const separator =
      reading.name === 'auto' ? (separatorIn(line) ?? separatorIn(line.split('\r', 1)[0]!)) : reading.separator
    if (separator !== undefined) return new KeyedLines(separator, reading)
    if (/^\s*([[{]|null$)/.test(line)) return new JsonSplitter()
    this.#checkText(line, undefined, false)
    throw new FileError(
      `it is not JSON, and it is unclear whether it has a key; set ${reading.flag} to lines if each line is a value, or to key:value with your separator. Export a table as JSON`,
    )
  }

  *#readJson(splitter: JsonSplitter, line: string, number: number): Generator<ExportedRecord> {
    const { name, flag } = this.#reading
    // A value on a line of its own keeps its white space.
    const isWhole = !splitter.isOpen && /^\s*(\{|null)/.test(line) && isJson(line)
    let count = 0
    for (const json of isWhole ? [line.trim()] : splitter.split(line)) {
      const problem = isWhole ? undefined : syntaxProblem(json)
      if (problem !== undefined) throw new FileError(`${problem}; correct it, or set ${flag} to lines for plain text`)
      for (const record of this.#recordsOf(json)) {
        if (splitter.arrayCount > 1 && record.format === 'values' && name === 'auto')
          throw new FileError(
            `there are several arrays; set ${flag} to lines if each is one value, or to values if their elements are`,
          )
        if (
          splitter.arrayCount === 0 &&
          record.format === 'values' &&
          name === 'auto' &&
          ++count > 1 &&
          /\}[ \t]+\{/.test(line)
        )
          throw new FileError(
            `it has two objects; set ${flag} to values if both are values, or to key:value with your separator if the first is a key`,
          )
        yield record
      }
      this.lineNumber = number
    }
    if (splitter.endsInString)
      throw new FileError(
        'it is not JSON, because a quote is never closed on its line; check that the file is complete',
      )
    if (splitter.pendingLength > RECORD_LENGTH_MAX)
      throw new FileError('its JSON does not end within 8 MiB; check its brackets')
  }

  #recordsOf(json: string): readonly ExportedRecord[] {
    const { name, flag } = this.#reading
    const asValue = () => [this.#checked(`{"value": ${literal(json)}}`, 'values')]
    if (name === 'values') return asValue()
    const inEvent = lambdaRecords(json)
    if (inEvent !== undefined) return inEvent.map((each) => this.#exported(each, true))
    const isExport = isExported(json)
    const holder = isExport ? undefined : fieldWithRecords(json)
    if (holder !== undefined)
      throw new FileError(
        `it has records within ${quoted(holder)}; extract them, for example with jq, or set ${flag} to values if the object is a value`,
      )
    const isValue = !isExport && (!json.startsWith('{') || (isBareValue(json) && !mayBeRecord(json)))
    if (name === 'auto' && (isExport || isValue) && this.#kinds.add(isExport ? 'export' : 'value').size > 1)
      throw new FileError(`there are both exported records and other JSON; set ${flag} to values if all are values`)
    if (isExport || name === 'records') return [this.#exported(json, false)]
    return isValue ? asValue() : [this.#checked(json, 'records')]
  }

  #exported(json: string, isOfLambda: boolean): ExportedRecord {
    // Only samsa writes bytes as {"base64":…}, and it never escapes U+FFFD.
    const isOwn = /\{\s*"base64"/.test(json) || (!this.#reading.hasOptions && /"headers":\s*\[/.test(json))
    const own = isOwn && !json.includes('\\ufffd') ? recordInJson(Buffer.from(json)) : ''
    if (typeof own !== 'string')
      return { json, record: own, format: 'records', lineNumber: this.lineNumber, isDecoded: false }
    const exported = new JsonExport(json, this.#reading, isOfLambda)
    return this.#checked(exported.line(), 'records', exported.isDecoded)
  }

  #checked(json: string, format: FormatName, isDecoded = false): ExportedRecord {
    const advice = `it may be a record or a value, so set ${this.#reading.flag} to records or to values`
    const record = recordInJson(Buffer.from(json), advice)
    if (typeof record === 'string') throw new FileError(record)
    return { json, record, format, lineNumber: this.lineNumber, isDecoded, assumption: this.#reading.assumption }
  }
}

export interface TextOptions {
  /** Names the file in messages. */
  readonly path: string
  readonly format: ExportFormat
  readonly option: string
  readonly use: ExportUse
  /** The text is only the start of a file, so an incomplete last record is left out. */
  readonly isCut?: boolean
}

/** Reads only as far as the caller iterates. A carriage return alone ends a line if there is no line feed. @throws {FileError} */
export function* exportedRecords(
  text: string,
  { path, format, option, use, isCut }: TextOptions,
): Generator<ExportedRecord> {
  const reader = new ExportReader(format, option, use)
  const lines = text.replace(/^\ufeff+/, '').split(text.includes('\n') ? '\n' : '\r')
  const last = lines.pop()!
  try {
    for (const [index, line] of lines.entries())
      yield* reader.read(line.replace(/\r$/, ''), index + 1, line.endsWith('\r'))
    if (last !== '' && (!isCut || lines.length === 0)) yield* reader.read(last, lines.length + 1, undefined)
    if (!isCut) reader.end()
  } catch (error) {
    throw error instanceof FileError ? new FileError(`line ${reader.lineNumber} of ${path}: ${error.message}`) : error
  }
}

/** Whether a text that is about to be sent as a value is rather a whole record, as a tool exports it. */
export function looksExported(text: string): boolean {
  if (!isJson(text)) return /[}\]]$/.test(text) && separatorIn(text) !== undefined
  return isExported(text.trim()) || lambdaRecords(text.trim()) !== undefined
}
