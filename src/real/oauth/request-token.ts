/**
 * One request for an OAuth token (RFC 6749, sections 4.4 and 5), as Kafka's clients make it (KIP-768). Redirects are not
 * followed, so that the secret goes only to the configured address.
 */

import { createReadStream } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import type { Readable } from 'node:stream'
import { jsonIn } from '../../world/caught.ts'
import { messageOf } from '../../world/message-of.ts'
import { NetworkError } from '../../world/network.ts'
import type { TokenEndpoint, TokenFailure } from '../../world/token-endpoint.ts'
import { secrets } from '../secrets/secrets.ts'
import { secureContextOf } from '../tls/secure-context.ts'

export interface IssuedToken {
  readonly token: string
  /** For how long the token may be used again. */
  readonly lifetimeMs: number
}

/** Of a response, or of a token's claims. */
type Fields = {
  readonly [Name in
    | 'access_token'
    | 'id_token'
    | 'expires_in'
    | 'error'
    | 'error_description'
    | 'exp'
    | 'iat']?: unknown
}

const RESPONSE_BYTES_MAX = 1024 * 1024
const REASON_LENGTH_MAX = 300
/** For a token that does not say when it expires. */
const ASSUMED_LIFETIME_SECONDS = 60

/** Never rejects. A problem continues a sentence that begins with the endpoint's name. */
export async function requestToken(
  endpoint: TokenEndpoint,
  wallMs: number,
  signal: AbortSignal,
): Promise<IssuedToken | TokenFailure> {
  try {
    const url = new URL(endpoint.url)
    // Another program may replace the file at any time.
    if (url.protocol === 'file:')
      return { token: (await readResponseBody(createReadStream(url, { signal }))).trim(), lifetimeMs: 0 }
    const response = await post(url, endpoint, signal)
    const status = response.statusCode!
    const fields = fieldsOf(await readResponseBody(response))
    if (status >= 300) return refusalOf(status, fields, endpoint)
    const token = fields.access_token ?? fields.id_token
    if (typeof token === 'string')
      return { token, lifetimeMs: 1000 * lifetimeSecondsOf(token, fields.expires_in, wallMs) }
    return { problem: 'did not respond with JSON that has an access_token; check the URL', isFinal: true }
  } catch (error) {
    return failureOf(error)
  }
}

function post(url: URL, endpoint: TokenEndpoint, signal: AbortSignal): Promise<IncomingMessage> {
  const { parameters, tls = {} } = endpoint
  // Most runs need no HTTP, so it is loaded here.
  const { request } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http')
  const headers = {
    accept: 'application/json',
    authorization: `Basic ${basicCredentials(endpoint)}`,
    'content-type': 'application/x-www-form-urlencoded',
    'user-agent': 'samsa',
  }
  const secured = {
    secureContext: url.protocol === 'https:' ? secureContextOf(tls, 'client') : undefined,
    rejectUnauthorized: tls.verifiesCertificate !== false,
    ...(tls.verifiesHostName === false && { checkServerIdentity: () => undefined }),
  }
  return new Promise((resolve, reject) => {
    request(url, { method: 'POST', headers, agent: false, signal, ...secured }, resolve)
      .on('error', reject)
      .end(new URLSearchParams({ grant_type: 'client_credentials', ...parameters }).toString())
  })
}

function basicCredentials({ clientId, clientSecret }: TokenEndpoint): string {
  return Buffer.from(`${clientId}:${clientSecret}`).toString('base64')
}

async function readResponseBody(stream: Readable): Promise<string> {
  let text = ''
  for await (const chunk of stream.setEncoding('utf8')) {
    text += chunk
    if (text.length > RESPONSE_BYTES_MAX) throw new Error(`it has sent more than ${RESPONSE_BYTES_MAX} bytes`)
  }
  return text
}

/** Text that is not a JSON object has no fields. */
function fieldsOf(text: string): Fields {
  return Object(jsonIn(text.trim()))
}

/** The shortest lifetime that is stated. The clock of the issuer may differ from ours. */
function lifetimeSecondsOf(token: string, expiresIn: unknown, wallMs: number): number {
  const { exp, iat } = fieldsOf(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString())
  const stated = [Number(expiresIn), Number(exp) - Number(iat), Number(exp) - wallMs / 1000].filter((each) => each > 0)
  return stated.length === 0 ? ASSUMED_LIFETIME_SECONDS : Math.min(...stated)
}

function refusalOf(status: number, fields: Fields, endpoint: TokenEndpoint): TokenFailure {
  const reason = [fields.error, fields.error_description].filter((part) => typeof part === 'string').join(': ')
  // Some providers quote the request.
  for (const secret of [basicCredentials(endpoint), endpoint.clientSecret ?? '']) secrets.add(secret)
  const shown = secrets.hideInOutput(reason)
  const said = `responded with HTTP ${status}${shown && ` (${shown.replace(/\p{C}+/gu, ' ').slice(0, REASON_LENGTH_MAX)})`}`
  if (status >= 500 || status === 408 || status === 429) return { problem: said, isFinal: false }
  const suspect = [400, 401, 403].includes(status) ? "the client's id, secret and scope" : 'the URL'
  return { problem: `${said}; check ${suspect}`, isFinal: true }
}

function failureOf(error: unknown): TokenFailure {
  const { code = '' } = error as NodeJS.ErrnoException
  const final = (problem: string): TokenFailure => ({ problem, isFinal: true })
  if (/SELF_SIGNED|UNABLE_TO_/.test(code)) {
    const advice =
      'name its issuer with ssl.truststore.location among the options of sasl.jaas.config, or with https.ca.location'
    return final(`has a certificate that is not trusted; ${advice}`)
  }
  if (/^(EPROTO|ERR_SSL_)/.test(code)) {
    return final('failed the TLS handshake; check that it serves HTTPS, and whether it needs a client certificate')
  }
  const isFinal = error instanceof NetworkError || /CERT|UNSPECIFIED|ERR_INVALID|ENOENT|EISDIR/.test(code)
  return { problem: `cannot be used: ${messageOf(error) || code}`, isFinal }
}
