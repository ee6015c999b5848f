/** An ordinary PostgreSQL, whose user `postgres` needs no password. */

import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { Keeper } from '../../src/testing/simulated/outside/databases/real/keeper.ts'
import { DataFolder } from '../../src/testing/simulated/outside/postgres/server/data-folder.ts'
import { findInstallation } from '../../src/testing/simulated/outside/postgres/server/installation.ts'

/** It listens on a Unix socket, and with `port` also on the loopback interface. */
export async function startPlainPostgres(
  port?: number,
): Promise<{ readonly socket: string; stop(): Promise<unknown> }> {
  const keeper = await Keeper.ofThisThread()
  const { command, user } = findInstallation()
  const path = join(keeper.folder, 'plain-postgres')
  if (user !== undefined) chmodSync(keeper.folder, 0o711)
  new DataFolder(path, user).restore(new Map())
  const options = ['-U', 'postgres', '--encoding=UTF8', '--locale=C', '--no-sync', '--auth=trust']
  await keeper.call('start', path, { ...command('initdb', ['-D', path, ...options]), stop: 'SIGTERM' })
  const address = ['-p', String(port ?? 5432), '-h', port === undefined ? '' : '127.0.0.1']
  const serve = command('postgres', ['-D', path, '-k', path, ...address, '-F'])
  await keeper.call('start', path, { ...serve, readyText: 'ready to accept connections', stop: 'SIGQUIT' })
  return { socket: join(path, `.s.PGSQL.${port ?? 5432}`), stop: () => keeper.call('stop', path) }
}
