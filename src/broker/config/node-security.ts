/** How a node secures the connections that it opens to other nodes. */

import type { ClientSecurity } from '../../wire/client-security.ts'
import type { BrokerSettings } from './broker-settings.ts'
import type { SecurityProtocol } from './listener-parsing.ts'
import { hasTls, tlsOptionsOf } from './tls-options.ts'

export interface NodeSecurity {
  /** For connections to the inter-broker listeners of other brokers. */
  readonly toBrokers: ClientSecurity
  /** For connections to the controllers. */
  readonly toControllers: ClientSecurity
}

/** A node connects to a listener of another node with its own settings for the listener of that name. */
export function securityToward(settings: BrokerSettings, listener: string, protocol: SecurityProtocol): ClientSecurity {
  return hasTls(protocol) ? { tls: tlsOptionsOf((name) => settings.ofListener(listener, name)) } : {}
}
