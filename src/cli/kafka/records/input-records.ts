/**
 * The records in the input of `samsa produce`. A line that is valid in its `--format` means just that. With `--format json`, the
 * records of other tools are recognized too, and `--input-format` reads every form that a sample may have.
 */

import { isUtf8 } from 'node:buffer'
import { ExportReader, looksExported } from '../../../record-files/exports/export-reader.ts'
import type { ExportFormat } from '../../../record-files/exports/formats.ts'
import { FileError } from '../../../record-files/file-error.ts'
import { type LineRecord, recordInJson } from '../../../record-files/record-json.ts'
import type { InputLine } from './input-lines.ts'
import { type LineForm, recordIn } from './record-text.ts'

export interface InputForm extends LineForm {
  readonly inputFormat?: ExportFormat
}

interface InputRecord {
  readonly line: InputLine
  /** A text says what is wrong with the line. */
  readonly record: LineRecord | string
}

const OPTION = '--input-format'
/** The first line of an array of objects, or of indented JSON. */
const DOCUMENT_START = /^\s*([[{]\s*$|\[\s*\{)/

export class InputRecords {
  readonly #form: InputForm
  #reader: ExportReader | undefined
  readonly #warn: (message: string) => void
  #hasRecords = false
  #hasDecoded = false

  constructor(form: InputForm, warn: (message: string) => void) {
    this.#form = form
    this.#warn = warn
    this.#reader = form.inputFormat && new ExportReader(form.inputFormat, OPTION, 'copy')
  }

  /** The records that end in this line. */
  read(line: InputLine): Iterable<InputRecord> {
    if (this.#reader !== undefined) return this.#exported(this.#reader, line)
    const record = recordIn(line.bytes, this.#form)
    if (record === undefined) return []
    const isFirst = !this.#hasRecords
    this.#hasRecords = true
    const { format, keySeparator } = this.#form
    if (format === 'json' ? typeof record === 'string' : isFirst && keySeparator === undefined) {
      const text = Buffer.from(line.bytes).toString()
      const isExport = looksExported(text) || (isFirst && DOCUMENT_START.test(text))
      if (isExport && format === 'json') {
        this.#reader = new ExportReader('auto', OPTION, 'copy')
        return this.read(line)
      }
      if (isExport)
        this.#warn(`each line is sent as a value, but the input looks like an export; ${OPTION} auto unpacks it`)
    }
    return [{ line, record }]
  }

  /** Returns what is wrong with the lines so far as a whole, if anything. */
  problem(hasEnded: boolean): string | undefined {
    try {
      return void (hasEnded ? this.#reader?.end() : this.#reader?.checkMeaning())
    } catch (error) {
      if (!(error instanceof FileError)) throw error
      return `line ${this.#reader?.lineNumber} was not sent: ${error.message}`
    }
  }

  *#exported(reader: ExportReader, line: InputLine): Generator<InputRecord> {
    if (!isUtf8(line.bytes)) return yield { line, record: recordInJson(line.bytes) }
    try {
      const text = Buffer.from(line.bytes).toString()
      for (const { json, record, format, lineNumber, isDecoded } of reader.read(text, line.number, line.isCrLf)) {
        if (isDecoded && !this.#hasDecoded)
          this.#warn(`line ${lineNumber}: the export has decoded Avro or other binary data, which is sent as that text`)
        this.#hasDecoded ||= isDecoded
        if (format === 'values' && this.#form.inputFormat === undefined)
          throw new FileError(`it is not a record; to send it as a value, use ${OPTION} values`)
        yield { line: { number: lineNumber, bytes: Buffer.from(json) }, record }
      }
    } catch (error) {
      if (!(error instanceof FileError)) throw error
      yield { line: { ...line, number: reader.lineNumber }, record: error.message }
    }
  }
}
