/**
 * Parts of pages in `docs/` that are made from what the code knows, between `<!-- NAME -->` and `<!-- end -->`. Tests compare
 * them; with `vitest run -u` they rewrite them.
 */

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect } from 'vitest'

/** With columns as wide as their longest cell, as the formatter wants them. */
export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((_, column) => Math.max(...[head, ...rows].map((cells) => cells[column]!.length)))
  const lines = [head, widths.map((width) => '-'.repeat(width)), ...rows].map(
    (cells) => `| ${cells.map((cell, column) => cell.padEnd(widths[column]!)).join(' | ')} |`,
  )
  return `\n${lines.join('\n')}\n`
}

/** Compares the parts of `docs/NAME`, each made by a function. */
export async function expectParts(name: string, parts: Readonly<Record<string, () => string>>): Promise<void> {
  const page = fileURLToPath(new URL(`../../docs/${name}`, import.meta.url))
  const written = readFileSync(page, 'utf8')
  let expected = written
  for (const [part, made] of Object.entries(parts)) {
    const place = new RegExp(`(<!-- ${part} -->\n)[^]*?(<!-- end -->)`)
    expect(written).toMatch(place)
    expected = expected.replace(place, (_, begin: string, end: string) => `${begin}${made()}\n${end}`)
  }
  await expect(expected).toMatchFileSnapshot(page)
}
