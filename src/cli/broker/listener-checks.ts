/** What `samsa up` checks about its listeners before it touches the data directory. */

import type { NodeListeners } from '../../broker/config/node-listeners.ts'
import { isEveryAddress, isThisMachine } from '../../broker/config/node-listeners.ts'
import { secureContextOf } from '../../real/tls/secure-context.ts'
import { printable } from '../../render/printable.ts'
import { NetworkError } from '../../world/network.ts'
import type { TlsOptions } from '../../world/tls.ts'
import { wrongUsage } from '../command-error.ts'

/** Opens every key store and trust store. @throws {CommandError} for the first that cannot be used. */
export function checkStores({ broker, controller, security }: NodeListeners): void {
  for (const { name, tls } of [...broker, ...controller]) checkTls(`listener ${name}`, tls, 'server')
  checkTls('connections to the controllers', security.toControllers.tls, 'client')
}

/** @throws {CommandError} if the options cannot be used. */
export function checkTls(subject: string, tls: TlsOptions | undefined, side: 'server' | 'client'): void {
  try {
    if (tls !== undefined) secureContextOf(tls, side)
  } catch (error) {
    throw error instanceof NetworkError ? wrongUsage(printable(`${subject}: ${error.message}`)) : error
  }
}

/** A warning for each listener that other machines can reach, and that serves clients without authenticating them. */
export function openListenerWarnings({ broker, controller }: NodeListeners): readonly string[] {
  return [...broker, ...controller].flatMap(({ name, protocol, listen, tls }) => {
    const authenticates = protocol.startsWith('SASL_') || tls?.clientAuth === 'required'
    if (authenticates || isThisMachine(listen.host)) return []
    const at = isEveryAddress(listen.host) ? 'all addresses' : listen.host
    return `listener ${name} at ${at} has no authentication, so anyone who can reach it is served; listen on 127.0.0.1, or use SASL or ssl.client.auth=required`
  })
}
