/** The output of `samsa topics`, `groups` and `transactions`: a table, or one JSON object per row. */

import { columnsText } from '../../render/columns.ts'

export type Format = 'text' | 'json'

export interface FormatOptions {
  readonly format: Format
}

/** Null means unknown or none. */
type Cell = string | number | readonly (number | string)[] | null

/** `headings` maps each JSON key to its column heading, in the order of the columns. */
export function printRows<Key extends string>(
  { format }: FormatOptions,
  headings: Readonly<Record<Key, string>>,
  rows: readonly Readonly<Record<NoInfer<Key>, Cell>>[],
): void {
  const keys = Object.keys(headings) as Key[]
  if (format === 'json') {
    for (const row of rows) process.stdout.write(`${JSON.stringify(row, keys)}\n`)
    return
  }
  const cells = rows.map((row) => keys.map((key) => shown(row[key])))
  process.stdout.write(columnsText(Object.values(headings), cells))
}

function shown(cell: Cell): string | number {
  if (cell === null) return '-'
  return typeof cell === 'object' ? cell.join(',') || '-' : cell
}
