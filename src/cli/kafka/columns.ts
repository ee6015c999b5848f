/** Prints a table. Each column is as wide as its widest cell, and numbers are right-aligned. */

import { printable } from '../../render/printable.ts'

/** Prints nothing, not even the heading, if there are no rows, so that a pipe receives no output. */
export function printColumns(heading: readonly string[], rows: readonly (readonly (string | number)[])[]): void {
  if (rows.length === 0) return
  const cells = rows.map((row) => row.map((cell) => printable(String(cell))))
  const isNumeric = heading.map((_, column) =>
    rows.every((row) => typeof row[column] === 'number' || row[column] === '-'),
  )
  const widths = heading.map((name, column) => Math.max(name.length, ...cells.map((row) => row[column]!.length)))
  for (const row of [heading, ...cells]) {
    const line = row.map((cell, column) =>
      isNumeric[column] ? cell.padStart(widths[column]!) : cell.padEnd(widths[column]!),
    )
    process.stdout.write(`${line.join('  ').trimEnd()}\n`)
  }
}
