/** Collects the README and every file that its links lead to, so that the site needs no link to a hosted repository. */

import { cpSync, existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { PUBLIC, REPOSITORY, readSource, writePage } from './folders.ts'
import { addressOf, type EntryPoint, isCopied, linkExports, listingOf, relink } from './markdown.ts'

export function writePages(entryPoints: readonly EntryPoint[]): void {
  const paths = new Set(['README.md'])
  for (const path of paths) {
    if (isCopied(path)) {
      cpSync(join(REPOSITORY, path), join(PUBLIC, path))
      continue
    }
    const { text, targets } = relink(path, markdownOf(path))
    writePage(addressOf(path), path === 'docs/reference/api.md' ? linkExports(text, entryPoints) : text)
    for (const target of targets) {
      if (target.startsWith('..') || !existsSync(join(REPOSITORY, target))) {
        throw new Error(`${path} links to ${target}, which is not in the repository. Correct the link.`)
      }
      paths.add(target)
    }
  }
}

function markdownOf(path: string): string {
  if (path.endsWith('.md')) return readSource(path)
  if (statSync(join(REPOSITORY, path)).isFile()) return listingOf(path, readSource(path))
  const names = readdirSync(join(REPOSITORY, path)).filter(
    (name) => !/^(\.|node_modules|__pycache__|target$)/.test(name),
  )
  const items = names.map((name) => `- [\`${name}\`](${path.split('/').at(-1)}/${name})\n`)
  return `# \`${path}\`\n\n${items.join('')}`
}
