/** Checks the option `security` for JavaScript callers. A misspelt field must not silently weaken a connection. */

import type { ClientSecurity } from '../wire/client-security.ts'
import { clientSaslProblem } from '../wire/sasl/client-sasl.ts'
import { type FieldKinds, fieldProblem } from '../world/field-problem.ts'
import type { TlsOptions } from '../world/tls.ts'

const tlsFields: FieldKinds<TlsOptions> = {
  ca: 'text',
  trustStore: 'an object',
  cert: 'text',
  key: 'anything',
  keyStore: 'an object',
  keyPassword: 'anything',
  protocols: 'a list',
  cipherSuites: 'a list',
  verifiesHostName: 'true or false',
  verifiesCertificate: 'true or false',
}

/** Describes the first problem without showing a secret, or returns undefined. */
export function securityProblem(security: ClientSecurity): string | undefined {
  const problem = fieldProblem(security, 'security', { tls: 'an object', sasl: 'anything' })
  if (problem !== undefined) return problem
  const ofSasl = security.sasl === undefined ? undefined : clientSaslProblem(security.sasl)
  if (ofSasl !== undefined) return `security.${ofSasl}`
  return security.tls === undefined
    ? undefined
    : (fieldProblem(security.tls, 'security.tls', tlsFields) ?? textProblem(security.tls))
}

function textProblem({ key, keyPassword, keyStore, trustStore }: TlsOptions): string | undefined {
  const texts = {
    ...{ key, keyPassword, 'keyStore.password': keyStore?.password, 'trustStore.password': trustStore?.password },
    'keyStore.location': keyStore && (keyStore.location ?? null),
    'trustStore.location': trustStore && (trustStore.location ?? null),
  }
  const wrong = Object.entries(texts).find(([, value]) => value !== undefined && typeof value !== 'string')
  return wrong && `security.tls.${wrong[0]} must be text`
}
