/** Reads the files of `samsa bench --command-config` and `--against-config`. */

import { wrongUsage } from '../command-error.ts'
import { readCommandConfig } from '../configuration/command-config.ts'
import type { BenchOptions } from './options.ts'

/** Adds the security and the client id for each broker. The first file may also name its broker. @throws {CommandError} */
export function withClientConfigs(options: BenchOptions): BenchOptions {
  const { commandConfig, againstConfig, against } = options
  const config = commandConfig === undefined ? undefined : readCommandConfig(commandConfig)
  const bootstrap = options.bootstrap ?? config?.bootstrap?.[0]
  if (config !== undefined && bootstrap === undefined) {
    throw wrongUsage(
      '--command-config needs --bootstrap, because the broker that samsa bench starts has no TLS or SASL',
    )
  }
  if (againstConfig !== undefined && against === undefined) throw wrongUsage('--against-config needs --against')
  const second = againstConfig === undefined ? config : readCommandConfig(againstConfig)
  return {
    ...options,
    ...(bootstrap && { bootstrap }),
    security: config?.security,
    clientId: config?.clientId,
    againstSecurity: second?.security,
    againstClientId: second?.clientId,
  }
}
