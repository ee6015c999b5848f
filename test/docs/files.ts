/** The text files of the repository. */

import { readdirSync } from 'node:fs'
import type { SourceText } from '../support/source-tree.ts'
import { pathOf, read } from '../support/source-tree.ts'

const FOLDERS =
  /^(\.ci|\.github|assembly|bin|build|course|docker|docs|examples|packaging|reports\/samples|site|src|test|tools)\/|^reports\/$/
/** Installed files, data, and the files of released versions, which never change. */
const SKIPPED =
  /node_modules|__pycache__|^site\/(dist|\.pages|\.vitepress\/(cache|\.temp))|^packaging\/java\/target|^test\/(released\/(?!README|$)|.*\.json$)|\.(t?gz|log)$/

/** `folder` is empty or ends with a slash. */
export function filesBelow(folder: string): readonly SourceText[] {
  return readdirSync(pathOf(`./${folder}`), { withFileTypes: true }).flatMap((entry) => {
    const path = folder + entry.name
    if (SKIPPED.test(path)) return []
    if (entry.isDirectory()) return FOLDERS.test(`${path}/`) ? filesBelow(`${path}/`) : []
    return entry.isFile() ? [read(path)] : []
  })
}
