/** The options of `startCluster` that secure a cluster, and their validation. */

import type { Acl } from '../../client/acl-admin.ts'
import { checkFields, type FieldKinds } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'

export interface SecurityOptions {
  /**
   * Whether clients connect with TLS. The cluster makes its own certificates. With `{ clientAuth: 'required' }`, clients
   * need one too, and its common name is their user name. Default false.
   */
  readonly tls?: boolean | { readonly clientAuth?: 'none' | 'requested' | 'required' }
  /** Passwords by user name. Clients must then log in with SASL: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. Default: no SASL. */
  readonly users?: Readonly<Record<string, string>>
  /** Turns the authorizer on. Clients may do only what these ACLs allow, so an empty list allows nothing. Default: no authorizer. */
  readonly acls?: readonly Acl[]
}

export const securityFields: FieldKinds<SecurityOptions> = {
  tls: 'true, false or an object',
  users: 'anything',
  acls: 'a list',
}

/** The user of the brokers and of the cluster's own client. */
export const OWN_USER = 'samsa-cluster'

/** A secured cluster sets these itself. */
const LISTENER_SETTINGS = [
  ...['listeners', 'advertised.listeners', 'listener.security.protocol.map'],
  ...['inter.broker.listener.name', 'security.inter.broker.protocol', 'controller.listener.names'],
]

export function isSecured({ tls = false, users, acls }: SecurityOptions): boolean {
  return tls !== false || users !== undefined || acls !== undefined
}

/** @throws {ClusterError} */
export function checkSecurity(options: SecurityOptions, settings: Readonly<Record<string, string>>): void {
  const { tls, users } = options
  if (typeof tls === 'object') checkFields(tls, 'the option tls', { clientAuth: ['none', 'requested', 'required'] })
  if (users !== undefined) checkUsers(users)
  const own = LISTENER_SETTINGS.find((name) => settings[name] !== undefined)
  if (isSecured(options) && own !== undefined) {
    throw new ClusterError(`tls, users and acls set up the listeners, so ${own} cannot be set too; leave it out`)
  }
}

/** Its messages show no password. @throws {ClusterError} */
export function checkUsers(users: unknown): void {
  const entries = typeof users === 'object' && users !== null && !Array.isArray(users) ? Object.entries(users) : []
  if (entries.length === 0) throw new ClusterError("users needs passwords by user name, such as { alice: 'secret' }")
  for (const [name, password] of entries) {
    if (name === OWN_USER) throw new ClusterError(`the user name ${OWN_USER} is reserved for the cluster itself`)
    if (![name, password].every((text) => typeof text === 'string' && /^[^\0]+$/.test(text))) {
      throw new ClusterError(
        `the user ${JSON.stringify(name)} needs a name and a password as non-empty text without NUL`,
      )
    }
  }
}
