/** A table as text. Each column is as wide as its widest cell, and numbers are right-aligned. */

import { printable } from './printable.ts'

/** Returns nothing, not even the heading, if there are no rows, so that a pipe receives no output. */
export function columnsText(heading: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  if (rows.length === 0) return ''
  const cells = rows.map((row) => row.map((cell) => printable(String(cell))))
  const isNumeric = heading.map((_, column) =>
    rows.every((row) => typeof row[column] === 'number' || row[column] === '-'),
  )
  const widths = heading.map((name, column) => Math.max(name.length, ...cells.map((row) => row[column]!.length)))
  const lines = [heading, ...cells].map((row) => {
    const line = row.map((cell, column) =>
      isNumeric[column] ? cell.padStart(widths[column]!) : cell.padEnd(widths[column]!),
    )
    return `${line.join('  ').trimEnd()}\n`
  })
  return lines.join('')
}
