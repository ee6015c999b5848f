/** The MongoDB of this machine, for the tests that need one. */

import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

export const mongod = (process.env['SAMSA_MONGODB_BIN'] || process.env['PATH'] || '')
  .split(delimiter)
  .map((folder) => join(folder, process.platform === 'win32' ? 'mongod.exe' : 'mongod'))
  .find((path) => existsSync(path))

export const NO_MONGODB = 'needs mongod on the PATH or in SAMSA_MONGODB_BIN'
