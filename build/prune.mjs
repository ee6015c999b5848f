/**
 * Removes the compiler's outputs that no user can load, so that they do not ship: the declarations that the package's types
 * do not lead to, modules that had only types, and modules that only the lab's pages use, which have their own copy.
 *
 * Workers and child processes are started by paths that are often computed. So every module that has code, and that
 * nothing imports, counts as an entry point.
 */

import { readdirSync, readFileSync, unlinkSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'

/** Any relative path in quotes. One that is not an import can only keep a file. */
const RELATIVE_PATH = /['"](\.\.?\/[^'"\n]+)['"]/g
const COMMENT = /\/\*[\s\S]*?\*\/|\/\/.*/g
const DECLARATION = /\.d\.c?ts$/

const below = (folder) => readdirSync(folder, { recursive: true }).map((name) => join(folder, name))
const read = (file) => readFileSync(file, 'utf8')
const pathsIn = (file) => [...read(file).matchAll(RELATIVE_PATH)].map(([, path]) => join(dirname(file), path))
const hasCode = (file) => read(file).replaceAll(COMMENT, '').trim() !== 'export {};'
const leavesOf = (value) => (typeof value === 'string' ? [normalize(value)] : Object.values(value).flatMap(leavesOf))

export function prune() {
  const files = below('dist')
  const exported = leavesOf(JSON.parse(read('package.json')).exports)

  const declarationOf = (path) => path.replace(/(?:\.d)?\.(c?)[jt]s$/, '.d.$1ts')
  const declarations = files.filter((file) => DECLARATION.test(file))
  keepReachable(declarations, exported, (file) => pathsIn(file).map(declarationOf))

  const modules = new Map(files.filter((file) => file.endsWith('.js')).map((file) => [file, pathsIn(file)]))
  const ofPages = below('src/lab/page')
    .filter((file) => file.endsWith('.ts'))
    .flatMap(pathsIn)
    .map((path) => path.replace(/^src(.*)ts$/, 'dist$1js'))
  const imported = new Set([...ofPages, ...[...modules.values()].flat()])
  const programs = [...modules.keys()].filter((file) => !imported.has(file) && hasCode(file))
  keepReachable([...modules.keys()], [...exported, ...pathsIn('bin/samsa.js'), ...programs], (file) =>
    modules.get(file),
  )
}

function keepReachable(files, entries, importsOf) {
  const unreached = new Set(files)
  const pending = [...entries]
  for (const file of pending) if (unreached.delete(file)) pending.push(...importsOf(file))
  for (const file of unreached) unlinkSync(file)
}
