/**
 * The certificates, users and broker settings of a secured cluster.
 *
 * The options secure the listeners for clients. The brokers and the cluster's own client use another listener, where a super
 * user with a random password logs in. So the cluster's methods keep working whatever the test's ACLs and settings deny, and no
 * listener is open to everybody.
 */

import { randomBytes } from 'node:crypto'
import { hostname } from 'node:os'
import { STANDARD_AUTHORIZER } from '../../broker/config/authorizer-settings.ts'
import type { SecurityProtocol } from '../../broker/config/listener-parsing.ts'
import { perListenerName } from '../../broker/config/per-listener.ts'
import type { ScramUser } from '../../broker/controller/scram-credentials.ts'
import { CertificateAuthority, type Identity } from '../../real/tls/certificates.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import { checkFields } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'
import { type CredentialOptions, type Credentials, loginModuleText, MECHANISMS, protocolOf } from './client-config.ts'
import { isSecured, OWN_USER, type SecurityOptions } from './security-options.ts'

/** The name of the listener for brokers and the cluster's own client. */
export const INTERNAL = 'INTERNAL'

const MECHANISMS_SETTING = 'sasl.enabled.mechanisms'

type Settings = Readonly<Record<string, string>>

export class ClusterSecurity {
  /** How the cluster's own client logs in. */
  readonly own: ClientSecurity
  readonly #options: SecurityOptions
  readonly #hosts: readonly string[]
  readonly #ownPassword = randomBytes(18).toString('base64url')
  #authority: CertificateAuthority | undefined
  #server: Identity | undefined

  /** `hosts` are the names under which clients may reach the brokers, besides those of this machine. */
  constructor(options: SecurityOptions, hosts: readonly string[]) {
    this.#options = options
    this.#hosts = hosts
    this.own = { sasl: { mechanism: 'PLAIN', username: OWN_USER, password: this.#ownPassword } }
  }

  /** False for a cluster without any of the options. It has no internal listener. */
  get isOn(): boolean {
    return isSecured(this.#options)
  }

  /** The protocol of the listeners for clients. */
  get protocol(): SecurityProtocol {
    return protocolOf(this.#hasTls, this.#options.users !== undefined)
  }

  get scramUsers(): readonly ScramUser[] {
    return Object.entries(this.#options.users ?? {}).flatMap(([name, password]) =>
      (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).map((mechanism) => ({ mechanism, name, password })),
    )
  }

  /** The key and certificate of the brokers and the registry, and the certificate that their clients trust. */
  get server(): Identity & { readonly ca: string } {
    const hosts = [...new Set(['localhost', '127.0.0.1', '::1', hostname(), ...this.#hosts])]
    this.#server ??= this.#issuer.issue({ commonName: 'samsa', hosts })
    return { ...this.#server, ca: this.#issuer.certificate }
  }

  /** The broker settings for these client listeners. The test's own settings override them, and may add super users. */
  settings(listeners: readonly string[], given: Settings): Settings {
    const { users, acls } = this.#options
    const passwords = Object.entries(users ?? {}).map(([name, password]) => [`user_${name}`, password])
    const own = { username: OWN_USER, password: this.#ownPassword, [`user_${OWN_USER}`]: this.#ownPassword }
    const plain = (listener: string, options: Settings) =>
      [perListenerName(listener, 'sasl.jaas.config', 'PLAIN'), loginModuleText('PLAIN', options)] as const
    const ofListeners = [
      ...[INTERNAL, 'CONTROLLER'].flatMap((name) => [
        plain(name, own),
        [perListenerName(name, MECHANISMS_SETTING), 'PLAIN'],
      ]),
      ...(users === undefined ? [] : listeners.map((name) => plain(name, Object.fromEntries(passwords)))),
      ...(this.#clientAuth === 'none'
        ? []
        : listeners.map((name) => [perListenerName(name, 'ssl.client.auth'), this.#clientAuth])),
    ]
    return {
      ...Object.fromEntries(ofListeners),
      ...(this.#hasTls ? this.#tlsSettings() : {}),
      ...(users === undefined ? {} : { [MECHANISMS_SETTING]: MECHANISMS.join(',') }),
      ...(acls === undefined ? {} : { 'authorizer.class.name': STANDARD_AUTHORIZER }),
      ...given,
      'inter.broker.listener.name': INTERNAL,
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.mechanism.controller.protocol': 'PLAIN',
      'super.users': [`User:${OWN_USER}`, given['super.users'] ?? []].flat().join(';'),
    }
  }

  /** What a client needs in order to connect as a user. @throws {ClusterError} */
  credentials(options: CredentialOptions): Credentials {
    checkFields(options, 'the options object of clientConfig', { user: 'text', mechanism: MECHANISMS })
    const { users } = this.#options
    const { user = Object.keys(users ?? {})[0] ?? 'client', mechanism = 'PLAIN' } = options
    const hasCertificate = this.#clientAuth !== 'none'
    if (users !== undefined && !Object.hasOwn(users, user)) {
      throw new ClusterError(`there is no user ${user}; the users are ${Object.keys(users).join(', ')}`)
    }
    if (users === undefined && (options.mechanism !== undefined || (options.user !== undefined && !hasCertificate))) {
      throw new ClusterError(`clients of this cluster do not log in; start it with users: { ${user}: 'secret' }`)
    }
    const identity = hasCertificate ? this.#issuer.issue({ commonName: user }) : {}
    return {
      ...(this.#hasTls ? { tls: { ca: this.#issuer.certificate, ...identity } } : {}),
      ...(users === undefined ? {} : { sasl: { mechanism, username: user, password: users[user]! } }),
    }
  }

  #tlsSettings(): Settings {
    const { key, cert, ca } = this.server
    return {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': key,
      'ssl.keystore.certificate.chain': cert,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': ca,
      'ssl.principal.mapping.rules': 'RULE:^CN=(.+)$/$1/,DEFAULT',
    }
  }

  get #hasTls(): boolean {
    return (this.#options.tls ?? false) !== false
  }

  get #clientAuth(): string {
    const { tls } = this.#options
    return (typeof tls === 'object' ? tls.clientAuth : undefined) ?? 'none'
  }

  get #issuer(): CertificateAuthority {
    this.#authority ??= new CertificateAuthority('samsa test authority')
    return this.#authority
  }
}
