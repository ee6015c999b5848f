/** The page of the lab, as `npm run build` makes it. The package contains it compressed, at a third of its size. */

import { existsSync, readFileSync } from 'node:fs'
import { brotliDecompressSync } from 'node:zlib'

const page = new URL('../../../dist/lab/lab.html.br', import.meta.url)

export function isLabBuilt(): boolean {
  return existsSync(page)
}

/** The page with the scripts, styles and markup of the lessons, or those of failure pages. */
export function readLabPage(kind: 'lessons' | 'failure'): string {
  const other = new RegExp(
    `<(script|style|header|main) [^>]*data-only="${kind === 'lessons' ? 'failure' : 'lessons'}">.*?</\\1>`,
    'gs',
  )
  return brotliDecompressSync(readFileSync(page)).toString().replace(other, '')
}
