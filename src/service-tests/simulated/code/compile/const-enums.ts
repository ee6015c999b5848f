/**
 * Finds the `const enum`s of declaration files that a TypeScript file may use. They have no value at run time, so only the
 * compiler can insert their members. The compiler takes seconds to read the types of packages, so this searches their text.
 */

import { readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isFile, projectFiles, readText } from '../../../../project/project-files.ts'
import { unlessFailed } from '../../../../world/caught.ts'
import { isPackageFile, type Resolver } from '../resolver.ts'

export interface ConstEnums {
  /** With the other names under which they are exported. */
  readonly names: readonly string[]
  /** The declaration files that have them. */
  readonly files: readonly string[]
}

interface Scan {
  readonly enums: readonly string[]
  readonly renamings: readonly (readonly [from: string, to: string])[]
  /** The files whose declarations it may pass on. */
  readonly sources: readonly string[]
}

const DECLARATION_FILE = /\.d\.[cm]?ts$/
const ENUM = /(?<=\bconst\s+enum\s+)[\w$]+/g
const IMPORTED = /(?:\bfrom\s*|\bimport\s+|=\s*require\(|<reference\s+(?:path|types)=)['"]([^'"\n]+)/g
const PASSED_ON = /(?:\bexport\s*(?:\{[^}]*\}|\*[\s\w$]*)\s*from\s*|<reference\s+path=)['"]([^'"\n]+)/g

export class ConstEnumFinder {
  readonly #resolver: Resolver
  readonly #scans = new Map<string, Scan>()
  readonly #reached = new Map<string, ConstEnums>()

  constructor(resolver: Resolver) {
    this.#resolver = resolver
  }

  /** Those that need no import: in the project's declaration files, and in `types` or else in all of `@types`. */
  ambient(configPath: string, types: readonly string[] = installedTypes(dirname(configPath))): ConstEnums {
    const own = projectFiles(dirname(configPath)).filter((path) => DECLARATION_FILE.test(path))
    return joined([...own, ...this.#resolved(types, configPath)].map((path) => this.exportedBy(path)))
  }

  importedBy(path: string, source: string): ConstEnums {
    return joined(this.#resolved(namesIn(source, IMPORTED), path).map((each) => this.exportedBy(each)))
  }

  /** May include some that the file does not export. */
  exportedBy(path: string): ConstEnums {
    const known = this.#reached.get(path)
    if (known !== undefined) return known
    const reached = new Set([path])
    for (const each of reached) for (const source of this.#scan(each).sources) reached.add(source)
    const files = [...reached].filter((each) => this.#scan(each).enums.length > 0)
    const names = new Set(files.flatMap((each) => this.#scan(each).enums))
    // A file comes before its sources, so in reverse each renaming follows the one that it builds on.
    for (const each of names.size === 0 ? [] : [...reached].reverse()) {
      for (const [from, to] of this.#scan(each).renamings) if (names.has(from)) names.add(to)
    }
    const enums = { names: [...names], files }
    this.#reached.set(path, enums)
    return enums
  }

  #scan(path: string): Scan {
    const known = this.#scans.get(path)
    if (known !== undefined) return known
    const text = isFile(path) ? readText(path) : ''
    const isDeclaration = DECLARATION_FILE.test(path)
    const imports = isDeclaration || /\bexport\s*[{*]/.test(text) ? namesIn(text, IMPORTED) : []
    // Other packages count only if their names are exported again, or most of `node_modules` would be read.
    const passedOn = namesIn(text, PASSED_ON)
    const followed = imports.filter((id) => !isPackageFile(path) || id.startsWith('.') || passedOn.includes(id))
    const scan = {
      enums: isDeclaration ? (text.match(ENUM) ?? []) : [],
      renamings: [...text.matchAll(/[{,]\s*([\w$]+) as ([\w$]+)/g)].map(([, from, to]) => [from!, to!] as const),
      sources: this.#resolved(followed, path),
    }
    this.#scans.set(path, scan)
    return scan
  }

  #resolved(ids: readonly string[], from: string): readonly string[] {
    return [...new Set(ids)].flatMap((id) => this.#resolver.typesOf(id, from) ?? [])
  }
}

/** Whether the source reads a member of one of them, or names it in an import or export. */
export function usesAny(source: string, { names }: ConstEnums): boolean {
  return names.some((name) => {
    const word = name.replaceAll('$', '\\$')
    return (
      source.includes(name) && new RegExp(`(?<![\\w$])${word}\\s*[.[]|[{,]\\s*${word}\\s*([,}]|as\\b)`).test(source)
    )
  })
}

export function joined(all: readonly ConstEnums[]): ConstEnums {
  return {
    names: [...new Set(all.flatMap(({ names }) => names))],
    files: [...new Set(all.flatMap(({ files }) => files))],
  }
}

function namesIn(text: string, pattern: RegExp): readonly string[] {
  return [...text.matchAll(pattern)].map(([, id]) => id!)
}

/** The types of Node are large, and have no such enum. */
function installedTypes(folder: string): readonly string[] {
  const above = dirname(folder) === folder ? [] : installedTypes(dirname(folder))
  const own = unlessFailed(() => readdirSync(join(folder, 'node_modules/@types'))) ?? []
  return [...own.filter((name) => name !== 'node'), ...above]
}
