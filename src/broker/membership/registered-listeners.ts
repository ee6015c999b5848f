/** Converts a node's advertised listeners to the format of broker and controller registrations. */

import type { NodeListener } from '../config/node-listeners.ts'

export interface RegisteredListener {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: number
}

/** Kafka's id of the only supported security protocol. */
const PLAINTEXT = 0

export function registeredListeners(listeners: readonly NodeListener[]): readonly RegisteredListener[] {
  return listeners.flatMap(({ name, advertised }) =>
    advertised === undefined ? [] : [{ name, ...advertised, securityProtocol: PLAINTEXT }],
  )
}
