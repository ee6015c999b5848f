/** Finds, reads and names the files of a user's project. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path'
import { decodeFile } from '../real/file-start.ts'

const FOLDERS_MAX = 2000

/** Leaves out packages, compiled output and hidden folders. */
export function projectFiles(root: string): readonly string[] {
  return filesBelow(root, (folder) => /^(\.|node_modules$|dist$)/.test(basename(folder)))
}

/** Those of the upper folders come first. */
export function filesBelow(root: string, skips: (folder: string) => boolean): readonly string[] {
  const folders = [root]
  const files = [] as string[]
  for (const folder of folders) {
    for (const entry of entriesOf(folder)) {
      const path = join(folder, entry.name)
      if (entry.isDirectory() && folders.length < FOLDERS_MAX && !skips(path)) folders.push(path)
      if (entry.isFile()) files.push(path)
    }
  }
  return files
}

/** The files directly in a folder, by name. */
export function filesIn(folder: string): readonly string[] {
  return entriesOf(folder)
    .map(({ name }) => join(folder, name))
    .filter(isFile)
    .sort()
}

/** The folder and those above it, up to the root of its repository. Without a repository, it is the current folder that ends them. */
export function foldersUpToRoot(folder: string): readonly string[] {
  const folders = [resolve(folder)]
  for (const each of folders) {
    if (existsSync(join(each, '.git'))) return folders
    if (dirname(each) !== each) folders.push(dirname(each))
  }
  return folders.filter((each, at) => at === 0 || isInside(each, '.'))
}

/** Also true for the folder itself. */
export function isInside(path: string, folder: string): boolean {
  const inner = relative(folder, path)
  return inner.split(sep)[0] !== '..' && !isAbsolute(inner)
}

/** A project may hold a folder that its user cannot read, such as the volume of a container. */
function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch {
    return []
  }
}

/** Reads UTF-8 or UTF-16, which PowerShell writes, and drops a byte-order mark. */
export function readText(path: string | URL): string {
  return decodeFile(readFileSync(path))
}

/** Also false for a path that leads through a file or cannot be read. */
export function isFile(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isFile() === true
  } catch {
    return false
  }
}

/** Relative to the current folder, and with slashes on every system. */
export function portablePath(path: string): string {
  return relative('.', path).replaceAll(sep, '/')
}
