/** The files of this repository as tests see them: from its root, without what is made or installed. */

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

export interface SourceText {
  /** From the root of the repository, with `/`. */
  readonly path: string
  readonly text: string
}

const root = new URL('../../', import.meta.url)

/** A path from the root of the repository, for the file system. */
export function pathOf(path: string): string {
  return fileURLToPath(new URL(path, root))
}

/** Paths of the files below a folder whose names end so, ascending. */
export function filesIn(folder: string, ending: string): readonly string[] {
  return readdirSync(pathOf(folder), { withFileTypes: true })
    .flatMap((entry) => {
      const path = `${folder}/${entry.name}`
      if (!entry.isDirectory()) return path.endsWith(ending) ? [path] : []
      return ['planted', 'node_modules'].includes(entry.name) ? [] : filesIn(path, ending)
    })
    .sort()
}

/** The folders directly in a folder, ascending. */
export function foldersIn(folder: string): readonly string[] {
  return readdirSync(pathOf(folder), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => `${folder}/${name}`)
    .sort()
}

export function isThere(path: string): boolean {
  return existsSync(pathOf(path))
}

export function read(path: string): SourceText {
  return { path, text: readFileSync(pathOf(path), 'utf8') }
}
