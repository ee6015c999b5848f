/** A table as text. Each column is as wide as its widest cell, and numbers are right-aligned. */

import { printable } from './printable.ts'

/** Returns nothing, not even the heading, if there are no rows, so that a pipe receives no output. */
export function columnsText(heading: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  if (rows.length === 0) return ''
  const cells = rows.map((row) => row.map((cell) => printable(String(cell))))
  const isNumeric = heading.map((_, column) =>
    rows.every((row) => typeof row[column] === 'number' || row[column] === '-'),
  )
  const lines = aligned([heading, ...cells], (column) => isNumeric[column]!)
  return `${lines.join('\n')}\n`
}

/** Rows of cells as lines, each column as wide as its widest cell. Columns are right-aligned unless `isRight` denies it. */
export function aligned(rows: readonly (readonly string[])[], isRight = (_column: number) => true): string[] {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)))
  const pad = (cell: string, column: number) => cell[isRight(column) ? 'padStart' : 'padEnd'](widths[column]!)
  return rows.map((row) => row.map(pad).join('  ').trimEnd())
}
