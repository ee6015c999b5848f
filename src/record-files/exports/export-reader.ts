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
  /** What has been assumed of the file. It grows while the file is read. */
  readonly assumptions: ReadonlySet<string>
}

/** What the console consumer and kcat print beside the records. A terminal and `docker exec -t` mix it in. */
const STATUS_LINES = [
  /^(\^C|(\^C)?Processed a total of \d+ messages) *$/,
  /^% (Reached end of topic \S+ \[\d+\]|Auto-selecting \w+ mode|Group \S+ rebalanced|Waiting for group)[^\t]*$/,
  /^\[\d{4}-\d\d-\d\d [\d:,]+\] (INFO|WARN|ERROR) .*\((org\.apache\.)?kafka\.[\w.$]+\)$/,
  /^org\.apache\.kafka\.common\.errors\.TimeoutException$/,
  /^(The consumer rebalance protocol \(KIP-848\)|(Option|Warning:) --[\w.-]+ is deprecated)[^\t]*$/,
]
/** How `samsa consume` begins a line. */
const OWN_START = /^\{"topic":"[^"]*","partition":\d+,"offset":\d+,"timestamp":-?\d+,"key":/
const RECORD_LENGTH_MAX = 8 * 2 ** 20
/** The first row of a table. */
const COLUMN_TITLES = /^"?(key|offset|partition|timestamp|topic)(\W+\w+)*\W+(value|message|payload)"?$/i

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
    const separator = body instanceof KeyedLines ? body.separator : reading.separator
    const isBlank = body instanceof JsonSplitter ? line.trim() === '' : /^\ufeff* *$/.test(line) && line !== separator
    if (!isBlank && !STATUS_LINES.some((status) => status.test(line))) return false
    const kind = isBlank ? 'blank' : 'status'
    const choice = reading.option(kind)
    if (reading.name !== 'lines') {
      if (isBlank && body instanceof KeyedLines && !body.isValueClosed && choice !== 'skip' && reading.use === 'copy')
        throw reading.doubt('it is blank, so the value before it may end with a line break. Export it as JSON', {
          'blank=skip': 'to skip blank lines',
        })
      return isBlank || choice !== 'keep'
    }
    if (choice !== undefined) return choice === 'skip'
    if (reading.use === 'copy')
      throw reading.doubt(isBlank ? 'it is blank' : 'it looks like a status line of kcat or the console consumer', {
        [`${kind}=keep`]: 'if it is a value',
        [`${kind}=skip`]: 'if it is not',
      })
    reading.assume(`a ${kind} line is skipped`, `${kind}=keep`)
    return true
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
    if (isCrLf !== undefined && isCrLf !== this.#isFirstCrLf && !endsInJson && this.#reading.use === 'copy')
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
          ++count === 2 &&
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
    if (name === 'values') return [this.#value(json)]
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
    if (isExport || name === 'records' || this.#reading.recordOption) return [this.#exported(json, false)]
    return [isValue ? this.#value(json) : this.#checked(json, 'records')]
  }

  #value(json: string): ExportedRecord {
    const isText = json === 'null' && this.#reading.meansNull(json, 'value') === false
    return this.#checked(`{"value": ${isText ? '"null"' : literal(json)}}`, 'values')
  }

  #exported(json: string, isOfLambda: boolean): ExportedRecord {
    // Only samsa writes bytes as {"base64":…}, and it never escapes U+FFFD.
    const hasOwnBytes = /\{\s*"base64"/.test(json)
    const isOwn = OWN_START.test(json)
      ? hasOwnBytes || !this.#reading.hasOptions
      : hasOwnBytes && !json.includes('\\ufffd')
    const own = isOwn && !/\{\s*"(__raw__"|type":\s*"Buffer")/.test(json) ? recordInJson(Buffer.from(json)) : ''
    if (typeof own !== 'string') return this.#checked(json, 'records')
    const exported = new JsonExport(json, this.#reading, isOfLambda)
    return this.#checked(exported.line(), 'records', exported.isDecoded)
  }

  #checked(json: string, format: FormatName, isDecoded = false): ExportedRecord {
    const unused = format === 'records' ? undefined : this.#reading.recordOption
    if (unused !== undefined) throw new FileError(`the option ${unused} is only for records in JSON; leave it out`)
    const advice = `it may be a record or a value, so set ${this.#reading.flag} to records or to values`
    const record = recordInJson(Buffer.from(json), advice)
    if (typeof record === 'string') throw new FileError(record)
    return { json, record, format, lineNumber: this.lineNumber, isDecoded, assumptions: this.#reading.assumptions }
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
