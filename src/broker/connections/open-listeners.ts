/**
 * Opens a node's listeners and completes their advertised addresses: with this machine's name if the settings give no
 * host, and with the bound port if they give port 0. Logs an advertised address if it may be unexpected.
 */

import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { isEveryAddress, isThisMachine, type NodeListener, type OpenListener } from '../config/node-listeners.ts'
import type { Observer } from '../observe/observer.ts'
import type { Connections } from './connections.ts'

/** Fills in this machine's name in every advertised address without a host. Returns the name if it was needed. */
export async function nameHosts(
  { network, promises }: Pick<World, 'network' | 'promises'>,
  listeners: readonly NodeListener[],
): Promise<string | undefined> {
  const unnamed = listeners.flatMap(({ advertised }) => (advertised?.host === '' ? [advertised] : []))
  if (unnamed.length === 0) return undefined
  const host = await promised<string>(promises, (done) => network.ownName((name) => done(undefined, name)))
  for (const advertised of unnamed) advertised.host = host
  return host
}

/** @throws {NetworkError} if a listener cannot be opened. */
export async function openListeners(
  connections: Connections,
  listeners: readonly NodeListener[],
): Promise<readonly OpenListener[]> {
  const opened: OpenListener[] = []
  for (const listener of listeners) {
    const { name, protocol, listen, advertised } = listener
    const bound = await connections.listen(listener)
    if (advertised?.port === 0) advertised.port = bound.port
    opened.push({ name, protocol, bound: { host: listen.host, port: bound.port }, advertised })
  }
  return opened
}

/**
 * Logs a line for each listener whose advertised address differs from the one it listens on. `ownName` is this
 * machine's name, if it was filled in.
 */
export function logAdvertisedAddresses(
  observer: Observer,
  listeners: readonly OpenListener[],
  ownName: string | undefined,
): void {
  for (const { name, bound, advertised } of listeners) {
    const at = `listener ${name} at ${isEveryAddress(bound.host) ? 'all addresses' : bound.host}, port ${bound.port}`
    if (advertised === undefined) {
      observer.warn(`${at}: advertised.listeners has no ${name}, so clients that connect there find no broker`)
      continue
    }
    const { host, port } = advertised
    if (host === bound.host && port === bound.port) continue
    const hint = ' (the name of this machine); if they cannot reach that name, set advertised.listeners'
    observer.info(`${at}: advertised to clients as ${host}:${port}${host === ownName ? hint : ''}`)
    if (isThisMachine(bound.host) && !isThisMachine(host)) {
      observer.warn(`${at}: only programs on this machine can connect; listen on 0.0.0.0 to accept others`)
    }
  }
}
