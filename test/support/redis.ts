/** The Redis or Valkey of this machine, for the tests that need one. */

import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

export const redisServer = (process.env['SAMSA_REDIS_BIN'] || process.env['PATH'] || '')
  .split(delimiter)
  .flatMap((folder) => [join(folder, 'redis-server'), join(folder, 'valkey-server')])
  .find((path) => existsSync(path))

export const NO_REDIS = 'needs redis-server or valkey-server on the PATH or in SAMSA_REDIS_BIN'
