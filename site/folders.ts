/** Where the site's build reads and writes. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const SITE = dirname(fileURLToPath(import.meta.url))
export const REPOSITORY = dirname(SITE)
/** The Markdown that VitePress renders. Each build collects it from scratch. */
export const PAGES = join(SITE, '.pages')
/** The files that VitePress copies unchanged. */
export const PUBLIC = join(PAGES, 'public')
export const OUTPUT = join(SITE, 'dist')

export function readSource(path: string): string {
  return readFileSync(join(REPOSITORY, path), 'utf8')
}

export function writePage(path: string, text: string): void {
  mkdirSync(dirname(join(PAGES, path)), { recursive: true })
  writeFileSync(join(PAGES, path), text)
}
