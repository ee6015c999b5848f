/** The files of the build, and how they refer to each other. Paths are relative to the root of the repository. */

import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'

const RELATIVE_IMPORT = /(?:from |import |import\()['"](\.\.?\/[^'"\n]+)['"]/g

export const read = (file) => readFileSync(file, 'utf8')

export const filesBelow = (folder) => readdirSync(folder, { recursive: true }).map((name) => join(folder, name))

/** The files that this one imports by relative paths, statically or not. */
export const relativePathsIn = (file) =>
  [...read(file).matchAll(RELATIVE_IMPORT)].map(([, path]) => join(dirname(file), path))

/** Every file that `exports` of `package.json` names. */
export const exportedFiles = () => leavesOf(JSON.parse(read('package.json')).exports)

const leavesOf = (value) => (typeof value === 'string' ? [normalize(value)] : Object.values(value).flatMap(leavesOf))
