/** The files that every report has: `index.html` and `result.json`. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makeDirectories } from './make-directories.ts'

/** Creates the folder if necessary. Returns the path of the page. */
export function writeReportFolder(folder: string, page: string, json: unknown): string {
  makeDirectories(folder)
  writeJson(join(folder, 'result.json'), json)
  const path = join(folder, 'index.html')
  writeFileSync(path, page)
  return path
}

/** Writes a value as indented JSON with a final newline. */
export function writeJson(path: string, value: unknown): void {
  writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`)
}
