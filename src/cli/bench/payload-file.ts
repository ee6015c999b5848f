/**
 * Reads the records of `--payload`. A text file has one for each line that is not blank, as in Kafka's producer performance
 * tool, unless it is a JSON document or a table with line breaks in its cells. The records keep their bytes, except that UTF-16
 * becomes UTF-8. Only the beginning of a large file is read.
 */

import { isUtf8 } from 'node:buffer'
import { basename } from 'node:path'
import { PAYLOAD_RECORD_BYTES_MAX, type Payload, payloadOf } from '../../bench/cluster/payload.ts'
import { POOL_BYTES } from '../../bench/load/batch-pool.ts'
import { encodingOf } from '../../real/file-start.ts'
import { exportedRecords, looksExported } from '../../record-files/exports/export-reader.ts'
import type { ExportFormat } from '../../record-files/exports/formats.ts'
import { jsonRecords } from '../../record-files/exports/json-records.ts'
import { grouped } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { parseJson } from '../json-text.ts'
import { asUsage, isFolder, readFileStart } from '../text-file.ts'
import { containerFormatOf } from './container-formats.ts'
import { readPayloadFolder } from './payload-folder.ts'

const ADVICE =
  '--payload takes a text file with one record on each line, a JSON array, or a folder with one record in each file'
const LIST_ADVICE = "if a field holds the records, extract them with jq -c '.FIELD[]'"
const TOO_LARGE = `more than ${grouped(PAYLOAD_RECORD_BYTES_MAX)} bytes`
const LINE_END = /\r\n?|\n/g
/** A quoted cell (RFC 4180), or a line end outside of one. */
const CELL_OR_LINE_END = /(?<=^|[,;\t|])(?:"[^"]*")+(?=[,;\t|]|$)|\r\n?|\n/gm
/** No file of lines begins like this: with a lone bracket, or with an array of objects. */
const JSON_DOCUMENT = /^\s*(?:[[{][ \t]*[\r\n]|\[\s*\{\s*["'])/
/** A line that only ends a JSON value or an XML element. */
const CLOSING_LINE = /^\s*(?:[\]}]+,?|<\/[\w:.-]+>)\s*$/
/** Control characters, except for white space, colours, and the separators of formats such as FIX, Hive and HL7. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it looks for
const BINARY = /[\x04-\x08\x0e-\x1a]/g
const BINARY_SHARE_MAX = 0.005

/** `path` is a file or a folder. @throws {CommandError} */
export function readPayload(path: string, format?: ExportFormat): Payload {
  if (isFolder(path) && format !== undefined)
    throw wrongUsage(`${path} is a folder, but --payload-format reads one file; leave it out`)
  if (isFolder(path)) return readPayloadFolder(path)
  const bytes = readFileStart(path, POOL_BYTES, ADVICE)
  const text = decodePayloadFile(path, bytes)
  const isCut = bytes.length === POOL_BYTES
  const records =
    format === undefined
      ? (documentRecords(path, text, isCut) ?? lineRecords(path, text, isCut))
      : exportedValues(path, text, isCut, format)
  if (records.length === 0) throw wrongUsage(`${path} has no records; ${ADVICE}`)
  const values = records.map((record) => Buffer.from(record, 'latin1'))
  return payloadOf(basename(path), values, format === undefined ? doubtsAbout(basename(path), records) : [])
}

/** Returns Latin-1, in which each byte is one character, so that the records keep their bytes in any encoding. */
function decodePayloadFile(path: string, bytes: Uint8Array): string {
  const format = containerFormatOf(bytes)
  if (format !== undefined) throw wrongUsage(`${path} is ${format}`)
  const encoding = encodingOf(bytes)
  const utf8 = encoding === 'utf-8' ? Buffer.from(bytes) : Buffer.from(new TextDecoder(encoding).decode(bytes))
  const text = utf8.toString('latin1')
  // Binary data with a zero at its start looks like UTF-16 without a byte-order mark, but has hardly any ASCII, so it grows.
  const isMisread = bytes.subarray(0, 2).includes(0) && utf8.length > bytes.length * 1.25
  if (isMisread || text.includes('\0') || (text.match(BINARY)?.length ?? 0) > text.length * BINARY_SHARE_MAX) {
    throw wrongUsage(`${path} is not text; ${ADVICE}`)
  }
  return text.replace(/^(\xef\xbb\xbf)+/, '')
}

/** Keys, headers and tombstones are left out. */
function exportedValues(path: string, text: string, isCut: boolean, format: ExportFormat): readonly string[] {
  if (!isUtf8(Buffer.from(isCut ? text.replace(/[\x80-\xff]{1,4}$/, '') : text, 'latin1')))
    throw wrongUsage(`${path} is not text in UTF-8 or UTF-16; save it as UTF-8, or leave out --payload-format`)
  try {
    const all = exportedRecords(Buffer.from(text, 'latin1').toString(), {
      path,
      format,
      option: '--payload-format',
      use: 'payload',
      isCut,
    })
    return Array.from(all, ({ record, lineNumber }) => {
      const value = Buffer.from(record.value ?? '')
      if (value.length > PAYLOAD_RECORD_BYTES_MAX)
        throw wrongUsage(`line ${lineNumber} of ${path} has a value of ${TOO_LARGE}; remove it`)
      return value.toString('latin1')
    }).filter((value) => value !== '')
  } catch (error) {
    throw asUsage(error)
  }
}

/** The records of a JSON document. Returns undefined if the file has one record on each line. */
function documentRecords(path: string, text: string, isCut: boolean): readonly string[] | undefined {
  const [first = '', second] = text.trim().split(LINE_END, 2)
  const inFirstLine = jsonRecords(first, false)
  const isOneObject = first.startsWith('{') && inFirstLine?.length === 1 && first.length <= PAYLOAD_RECORD_BYTES_MAX
  if (inFirstLine !== undefined && (second !== undefined || isOneObject)) return undefined
  const records = inFirstLine ?? jsonRecords(text, isCut)
  if (records === undefined) {
    const json = JSON_DOCUMENT.test(text) ? parseJson(Buffer.from(text, 'latin1').toString()) : undefined
    if (json !== undefined && 'problem' in json) throw wrongUsage(printable(`${path} is not JSON: ${json.problem}`))
  } else if ((isCut && records.length === 0) || records.some(({ length }) => length > PAYLOAD_RECORD_BYTES_MAX)) {
    throw wrongUsage(`${path} has a JSON value of ${TOO_LARGE}; ${LIST_ADVICE}`)
  }
  return records
}

function lineRecords(path: string, text: string, isCut: boolean): readonly string[] {
  const lines: string[] = []
  let start = 0
  for (const { 0: found, index } of text.matchAll(/\.[ct]sv$/i.test(path) ? CELL_OR_LINE_END : LINE_END)) {
    if (found.startsWith('"')) continue
    lines.push(text.slice(start, index))
    start = index + found.length
  }
  lines.push(text.slice(start))
  const long = lines.findIndex(({ length }) => length > PAYLOAD_RECORD_BYTES_MAX)
  if (long >= 0) throw wrongUsage(`line ${long + 1} of ${path} has ${TOO_LARGE}; ${ADVICE}`)
  if (isCut) lines.pop()
  return lines.filter((line) => /[^ \t]/.test(line))
}

function doubtsAbout(name: string, records: readonly string[]): readonly string[] {
  if (looksExported(records[0]!))
    return [
      `${name} looks like an export, and its records are sent whole; --payload-format auto sends only their values.`,
    ]
  if (records.length === 1 && records[0]!.startsWith('{') && /:\s*\[/.test(records[0]!)) {
    return [`${name} is one JSON object, and is sent as one record; ${LIST_ADVICE}.`]
  }
  return records.some((record) => CLOSING_LINE.test(record))
    ? [`Each line of ${name} is sent as a record, but it has JSON or XML that spans lines; ${ADVICE}.`]
    : []
}
