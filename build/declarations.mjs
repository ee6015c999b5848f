/** Removes the declarations that the types of the package's exports do not lead to, so that they do not ship. */

import { rmSync } from 'node:fs'
import { exportedFiles, filesBelow, relativePathsIn } from './output-files.mjs'

const declarationOf = (path) => path.replace(/(?:\.d)?\.(c?)[jt]s$/, '.d.$1ts')

const unreached = new Set(filesBelow('dist').filter((file) => /\.d\.c?ts$/.test(file)))
const pending = exportedFiles()
for (const file of pending) if (unreached.delete(file)) pending.push(...relativePathsIn(file).map(declarationOf))
for (const file of unreached) rmSync(file)
