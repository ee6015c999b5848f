/** Converts a node's advertised listeners to the format of broker and controller registrations. */

import { PROTOCOLS } from '../config/listener-settings.ts'
import type { NodeListener } from '../config/node-listeners.ts'

export interface RegisteredListener {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: number
}

export function registeredListeners(listeners: readonly NodeListener[]): readonly RegisteredListener[] {
  return listeners.flatMap(({ name, protocol, advertised }) =>
    advertised === undefined ? [] : [{ name, ...advertised, securityProtocol: PROTOCOLS.indexOf(protocol) }],
  )
}
