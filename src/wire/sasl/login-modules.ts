/** Reads a client's credentials from the options of Kafka's login modules. */

import { type ClientSasl, SASL_MECHANISMS, type SaslMechanism, type UnsecuredTokenSasl } from './client-sasl.ts'
import type { LoginModule } from './jaas.ts'

/** The class that configures each mechanism in Kafka. */
export const LOGIN_MODULES: Readonly<Record<SaslMechanism, string>> = {
  PLAIN: 'org.apache.kafka.common.security.plain.PlainLoginModule',
  'SCRAM-SHA-256': 'org.apache.kafka.common.security.scram.ScramLoginModule',
  'SCRAM-SHA-512': 'org.apache.kafka.common.security.scram.ScramLoginModule',
  OAUTHBEARER: 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule',
}

/** Returns the mechanism of that name, or undefined if samsa does not have it. */
export function saslMechanismOf(name: string): SaslMechanism | undefined {
  return SASL_MECHANISMS.find((mechanism) => mechanism === name)
}

/** Explains that `saslMechanismOf` does not know a name. */
export function unsupportedMechanism(name: string): string {
  const title = name === 'GSSAPI' ? 'GSSAPI (Kerberos)' : name
  const what = ['GSSAPI', 'AWS_MSK_IAM'].includes(name)
    ? `${title} is not supported`
    : `there is no SASL mechanism ${name}`
  return `${what}; use ${SASL_MECHANISMS.join(', ')}`
}

/** The credentials in a login module, or a description of the problem without secrets. */
export function credentialsOf(mechanism: SaslMechanism, { className, options }: LoginModule): ClientSasl | string {
  if (mechanism === 'OAUTHBEARER') {
    if (className === LOGIN_MODULES.OAUTHBEARER) return unsecuredLoginOf(options)
    return `OAUTHBEARER needs the login module ${LOGIN_MODULES.OAUTHBEARER}`
  }
  // In Kafka too, either module supplies the name and password for either kind of mechanism.
  if (className !== LOGIN_MODULES.PLAIN && className !== LOGIN_MODULES['SCRAM-SHA-256']) {
    return `${mechanism} needs the login module ${LOGIN_MODULES[mechanism]}`
  }
  if (options.get('tokenauth')?.toLowerCase() === 'true') return 'delegation tokens (tokenauth) are not supported'
  const username = options.get('username')
  const password = options.get('password')
  if (!username || !password) return `${mechanism} needs the options username="…" and password="…"`
  return { mechanism, username, password }
}

const UNSECURED_OPTION = /^unsecuredLogin(StringClaim|NumberClaim|ListClaim|Extension)_(.+)$/

function unsecuredLoginOf(options: LoginModule['options']): UnsecuredTokenSasl | string {
  const claims = new Map<string, string | number | string[]>()
  const extensions = new Map<string, string>()
  for (const [option, value] of options) {
    const [, kind, name] = UNSECURED_OPTION.exec(option) ?? []
    if (name === undefined) continue
    if (kind === 'Extension') extensions.set(name, value)
    else if (name === 'iat' || name === 'exp') return `${option} cannot be set; use unsecuredLoginLifetimeSeconds`
    else if (kind === 'StringClaim') claims.set(name, value)
    // The first character of a list is its separator.
    else if (kind === 'ListClaim') claims.set(name, value.length <= 1 ? [] : value.slice(1).split(value[0]!))
    else if (Number.isFinite(Number(value))) claims.set(name, Number(value))
    else return `${option} must be a number`
  }
  const principalClaim = options.get('unsecuredLoginPrincipalClaimName')?.trim() || 'sub'
  if (!claims.has(principalClaim)) {
    const hint = claims.size === 0 ? '; a node does not fetch tokens from an identity provider' : ''
    return `OAUTHBEARER needs unsecuredLoginStringClaim_${principalClaim}="NAME"${hint}`
  }
  const lifetimeSeconds = Number(options.get('unsecuredLoginLifetimeSeconds') ?? 3600)
  if (!Number.isSafeInteger(lifetimeSeconds)) return 'unsecuredLoginLifetimeSeconds must be an integer'
  return {
    mechanism: 'OAUTHBEARER',
    unsecuredClaims: Object.fromEntries(claims),
    lifetimeSeconds,
    extensions: Object.fromEntries(extensions),
  }
}
