/** Keeps the paths of this machine out of a ledger, which may be committed. The messages of crashes have them. */

import { homedir } from 'node:os'
import { join, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

/** Paths and file URLs in the package, the current folder or the home folder become relative. */
export function withoutLocalPaths(text: string): string {
  const folders = [fileURLToPath(new URL('../../..', import.meta.url)), process.cwd(), homedir()]
  return folders
    .map((folder) => join(folder, sep))
    .filter((folder) => folder !== join(folder, '..', sep))
    .sort((a, b) => b.length - a.length)
    .reduce((rest, folder) => rest.replaceAll(pathToFileURL(folder).href, '').replaceAll(folder, ''), text)
}
