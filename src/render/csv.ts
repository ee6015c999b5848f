/** CSV that spreadsheets open safely. */

import { printable } from './printable.ts'

/** Joins rows of cells. The text begins with a byte-order mark, which Excel needs to recognise UTF-8. */
export function csvText(rows: readonly (readonly string[])[]): string {
  return `\ufeff${rows.map((cells) => `${cells.join(',')}\r\n`).join('')}`
}

/**
 * A cell with untrusted text. An apostrophe keeps a spreadsheet from running it as a formula, also in locales that split
 * cells at semicolons.
 */
export function textCell(text: string): string {
  const safe = printable(text).replace(/(^|;)(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'")
  return /[",;]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
}
