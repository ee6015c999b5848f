/** Checks the option `security` for JavaScript callers. A misspelt field must not silently weaken a connection. */

import type { ClientSecurity } from '../wire/client-security.ts'
import { clientSaslProblem, isFetched } from '../wire/sasl/client-sasl.ts'
import { type FieldKinds, fieldProblem } from '../world/field-problem.ts'
import type { TlsOptions } from '../world/tls.ts'
import type { TokenEndpoint } from '../world/token-endpoint.ts'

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

const endpointFields: FieldKinds<TokenEndpoint> = {
  url: 'text',
  clientId: 'text',
  clientSecret: 'anything',
  parameters: 'an object',
  tls: 'an object',
}

/** Describes the first problem without showing a secret, or returns undefined. */
export function securityProblem(security: ClientSecurity): string | undefined {
  const problem = fieldProblem(security, 'security', { tls: 'an object', sasl: 'anything' })
  if (problem !== undefined) return problem
  const ofSasl = security.sasl === undefined ? undefined : clientSaslProblem(security.sasl)
  if (ofSasl !== undefined) return `security.${ofSasl}`
  const { sasl, tls } = security
  return (sasl && isFetched(sasl) ? endpointProblem(sasl.tokenEndpoint) : undefined) ?? tlsProblem(tls, 'security.tls')
}

function endpointProblem(endpoint: TokenEndpoint): string | undefined {
  const name = 'security.sasl.tokenEndpoint'
  const { url, clientId, clientSecret }: Record<string, unknown> = Object(endpoint)
  if (typeof url !== 'string' || !/^(https?|file):/.test(url))
    return `${name}.url must be an https:, http: or file: URL`
  if (!url.startsWith('file:') && ![clientId, clientSecret].every((text) => typeof text === 'string' && text !== '')) {
    return `${name} needs a clientId and a clientSecret as non-empty text`
  }
  return fieldProblem(endpoint, name, endpointFields) ?? tlsProblem(endpoint.tls, `${name}.tls`)
}

function tlsProblem(tls: TlsOptions | undefined, name: string): string | undefined {
  return tls === undefined ? undefined : (fieldProblem(tls, name, tlsFields) ?? textProblem(tls, name))
}

function textProblem({ key, keyPassword, keyStore, trustStore }: TlsOptions, name: string): string | undefined {
  const texts = {
    key,
    keyPassword,
    'keyStore.password': keyStore?.password,
    'trustStore.password': trustStore?.password,
    'keyStore.location': keyStore && (keyStore.location ?? null),
    'trustStore.location': trustStore && (trustStore.location ?? null),
  }
  const wrong = Object.entries(texts).find(([, value]) => value !== undefined && typeof value !== 'string')
  return wrong && `${name}.${wrong[0]} must be text`
}
