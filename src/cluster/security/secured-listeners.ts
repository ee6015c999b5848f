/** The listeners of one broker of a secured cluster. */

import { isEveryAddress } from '../../broker/config/node-listeners.ts'
import type { Address } from '../../world/network.ts'
import { type NamedListener, settingsOfListeners } from '../brokers/two-listeners.ts'
import { type ClusterSecurity, INTERNAL } from './cluster-security.ts'

export interface BrokerAddresses {
  /** The first listener for clients. */
  readonly listen: Address
  readonly further: readonly NamedListener[]
  /** For the other brokers. */
  readonly internal: Address
  readonly controller: Address | undefined
}

/** All settings for the broker's listeners and their security, merged with the test's own. */
export function securedSettings(
  security: ClusterSecurity,
  { listen, further, internal, controller }: BrokerAddresses,
  given: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const { protocol } = security
  const advertised = isEveryAddress(listen.host) ? { host: '', port: listen.port } : listen
  const forClients = [{ name: 'CLIENTS', listen, advertised }, ...further].map((each) => ({ ...each, protocol }))
  const own = { name: INTERNAL, listen: internal, advertised: internal, protocol: 'SASL_PLAINTEXT' } as const
  const names = forClients.map(({ name }) => name)
  return { ...settingsOfListeners([...forClients, own], controller, own.protocol), ...security.settings(names, given) }
}
