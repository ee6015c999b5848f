/** Reads a table as platforms and spreadsheets save it: with commas, semicolons or tabs, and perhaps with a title above its header. */

/// <reference path="./d3-dsv.d.ts" />

import { dsvFormat } from 'd3-dsv'
import { InvalidPaths } from '../../lab/node/grade/problems.ts'

export interface Table {
  readonly header: readonly string[]
  /** Without the empty ones. */
  readonly rows: readonly Row[]
  /** Whether the text ends within a row. A spreadsheet may leave out the last empty cells, but it ends the line. */
  readonly isCutOff: boolean
}

export interface Row {
  /** It counts from 1, as a spreadsheet does. */
  readonly number: number
  /** As many as the header has. */
  readonly cells: readonly string[]
  /** Whether the file lacks the last of them. */
  readonly isShort: boolean
}

const TITLE_ROWS_MAX = 20

/** Returns undefined if no row near the top is a header. Cells are trimmed. @throws {InvalidPaths} if a row does not fit the header */
export function tableIn(
  path: string,
  text: string,
  isHeader: (cells: readonly string[]) => boolean,
): Table | undefined {
  const candidates = [',', ';', '\t'].flatMap((delimiter) => {
    const rows = dsvFormat(delimiter)
      .parseRows(text)
      .map((cells, index) => ({ number: index + 1, cells: cells.map(plain) }))
    const at = rows.slice(0, TITLE_ROWS_MAX).findIndex(({ cells }) => isHeader(cells))
    return at < 0 ? [] : { delimiter, header: rows[at]!.cells, rows: rows.slice(at + 1) }
  })
  const [widest] = candidates.sort((one, other) => other.header.length - one.header.length)
  if (widest === undefined) return undefined
  const { delimiter, header } = widest
  const unclosed = lineOfUnclosedQuote(text, delimiter)
  if (unclosed !== undefined)
    throw new InvalidPaths(`${path}: a cell in line ${unclosed} has a quote that is not closed; close or remove it`)
  const rows = widest.rows.filter(({ cells }) => cells.some((cell) => cell !== ''))
  const odd = rows.find(({ cells }) => cells.slice(header.length).some((cell) => cell !== ''))
  if (odd !== undefined)
    throw new InvalidPaths(
      `${path}: row ${odd.number} has more cells than the header; put a name with a comma in quotes`,
    )
  return {
    header,
    rows: rows.map(({ number, cells }) => ({
      number,
      cells: header.map((_, index) => cells[index] ?? ''),
      isShort: cells.length < header.length,
    })),
    isCutOff:
      !/[\r\n]/.test(text.slice(text.trimEnd().length)) && rows.length > 0 && rows.at(-1)!.cells.length < header.length,
  }
}

/** The parser would take all later rows for the text of that cell. */
function lineOfUnclosedQuote(text: string, delimiter: string): number | undefined {
  const border = `[${delimiter}\\r\\n]`
  const quoted = new RegExp(`(?<=^|${border})"[^"]*(?:""[^"]*)*("(?=$|${border}))?`, 'g')
  for (const { 1: end, index } of text.matchAll(quoted))
    if (end === undefined) return text.slice(0, index).split(/\r\n?|\n/).length
  return undefined
}

/** Undoes what keeps a cell text in a spreadsheet: `="0123"`, and an apostrophe before a formula or a number. */
function plain(cell: string): string {
  return cell
    .normalize('NFC')
    .trim()
    .replace(/^="(\w*)"$/, '$1')
    .replace(/^'(?=[=+\-@\d])/, '')
}
