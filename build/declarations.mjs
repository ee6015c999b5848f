/**
 * Copies the public type declarations from `dist/.types`, where the compiler writes them, into `dist`. A declaration is public
 * if an entry of the package imports it, directly or indirectly. The others would add a megabyte and a thousand files.
 */

import { copyFileSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { posix } from 'node:path'

const dist = new URL('../dist/', import.meta.url)
const types = new URL('.types/', dist)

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
    copyFileSync(new URL(path, types), new URL(path, dist))
    const text = readFileSync(new URL(path, types), 'utf8')
    for (const [, module] of text.matchAll(/(?:from |import ?\(?)['"](\.[^'"]+)\.[jt]s['"]/g)) {
      reachable.add(posix.join(posix.dirname(path), `${module}.d.ts`))
    }
  }
}
