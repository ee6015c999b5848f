/**
 * Copies the public type declarations from `dist/.types`, where the compiler writes them, into `dist`. A declaration is public
 * if an entry of the package imports it, directly or indirectly. The others would add a megabyte and a thousand files.
 */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { posix } from 'node:path'

const dist = new URL('../dist/', import.meta.url)
const types = new URL('.types/', dist)
const INLINE_USES_MAX = 5

export function copyPublicDeclarations() {
  const { exports } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
  const reachable = new Set(
    [...JSON.stringify(exports).matchAll(/"\.\/dist\/([^"]+\.d\.ts)"/g)].map(([, path]) => path),
  )
  for (const path of readdirSync(dist, { recursive: true })) {
    if (path.endsWith('.d.ts') && !path.startsWith('.types')) rmSync(new URL(path, dist))
  }
  // The loop also visits the paths that it adds.
  for (const path of reachable) {
    const text = readFileSync(new URL(path, types), 'utf8')
    writeFileSync(new URL(path, dist), compacted(text))
    for (const [, module] of text.matchAll(/(?:from |import ?\(?)['"](\.[^'"]+)\.[jt]s['"]/g)) {
      reachable.add(posix.join(posix.dirname(path), `${module}.d.ts`))
    }
  }
}

/** Indents with tabs, and imports a type once that the compiler imports at each of its many uses, as in the schemas of messages. */
function compacted(declarations) {
  let text = declarations.replace(/^(?: {4})+/gm, (spaces) => '\t'.repeat(spaces.length / 4))
  const uses = [...text.matchAll(/(?<!typeof )import\(("[^"]+")\)\.(\w+)/g)]
  for (const [use, module, name] of new Map(uses.map((match) => [match[0], match])).values()) {
    const parts = text.split(new RegExp(`${use.replace(/[().]/g, '\\$&')}\\b`))
    const isNameFree = !parts.some((part) => new RegExp(`\\b${name}\\b`).test(part))
    if (parts.length > INLINE_USES_MAX + 1 && isNameFree)
      text = `${parts.join(name)}import type { ${name} } from ${module};\n`
  }
  return text
}
