/**
 * Reads where a client gets its OAUTHBEARER tokens, under the names of Java's client (KIP-768), of librdkafka, or of
 * Strimzi's login handler. Other grants than client credentials, and other handlers, are refused by name.
 */

import type { ClientSasl } from '../../../wire/sasl/client-sasl.ts'
import type { TokenEndpoint } from '../../../world/token-endpoint.ts'
import { javaProperty } from '../java-options.ts'
import type { ClientProperties } from './client-properties.ts'
import { tlsOptionsIn } from './tls-settings.ts'

const URL_SETTING = 'sasl.oauthbearer.token.endpoint.url'
const HANDLER = 'sasl.login.callback.handler.class'
const ALLOWED_URLS = 'org.apache.kafka.sasl.oauthbearer.allowed.urls'
const FETCHING_HANDLER =
  /^(org\.apache\.kafka\.common\.security\.oauthbearer\.(secured\.)?OAuthBearer|io\.strimzi\.kafka\.oauth\.client\.JaasClientOauth)LoginCallbackHandler$/

/** The settings that choose how a token is obtained, and their supported values. */
const METHODS: Readonly<Record<string, RegExp>> = {
  [HANDLER]: FETCHING_HANDLER,
  'sasl.oauthbearer.jwt.retriever.class': /^org\.apache\.kafka\.[a-z.]+(Default|ClientCredentials|File)JwtRetriever$/,
  'sasl.oauthbearer.grant.type': /^client_credentials$/i,
  'sasl.oauthbearer.metadata.authentication.type': /^none$/i,
}
const OTHER_GRANT =
  /^(sasl\.oauthbearer\.assertion\.(file|private\.key)|oauth\.(client\.assertion|refresh\.token|password\.grant))/
const ALTERNATIVE = `use a client id and secret, or put a token into a file and set ${URL_SETTING}=file:PATH`

type Pairs = readonly (readonly [string, string])[]

/** `options` are those of the login module at `source`. Returns undefined if they are for an unsecured token. @throws {CommandError} */
export function tokenSaslIn(file: ClientProperties, source: string, options: Pairs): ClientSasl | undefined {
  const isUnsecured = options.some(([name]) => /^unsecuredLogin\w+Claim_/.test(name))
  const hasEndpoint = file.names.includes(URL_SETTING) || options.some(([name]) => name.startsWith('oauth.'))
  if (isUnsecured && !(hasEndpoint && FETCHING_HANDLER.test(file.take(HANDLER) ?? ''))) return undefined
  // All three clients have separate TLS settings for the endpoint.
  const module = file.part(source, [
    ...options.map(([name, value]) => [name.replace(/^oauth\.ssl\./, 'ssl.'), value] as const),
    ...file.takeAll('https.ca.').map(([name, value]) => [`ssl.ca.${name}`, value] as const),
  ])
  refuseOtherMethods(file, module)
  const token = module.take('oauth.access.token') || endpointIn(file, module)
  const extensions = Object.fromEntries([
    ...pairsIn(file, 'sasl.oauthbearer.extensions', /\s*,\s*/),
    ...module.takeAll('extension_'),
    ...module.takeAll('oauth.sasl.extension.'),
  ])
  module.warnOfMistakes()
  return { mechanism: 'OAUTHBEARER', extensions, ...(typeof token === 'string' ? { token } : { tokenEndpoint: token }) }
}

function refuseOtherMethods(file: ClientProperties, module: ClientProperties): void {
  for (const [name, supported] of Object.entries(METHODS)) {
    const value = file.take(name)
    if (value && !supported.test(value)) throw file.refusal(`${name}=${value} is not supported; ${ALTERNATIVE}`)
  }
  const other = [...file.names, ...module.names].find((name) => OTHER_GRANT.test(name))
  if (other !== undefined) throw file.refusal(`${other} is not supported; ${ALTERNATIVE}`)
}

function endpointIn(file: ClientProperties, module: ClientProperties): TokenEndpoint {
  const url = urlIn(file, module)
  if (url.startsWith('file:')) return { url }
  const isEncoded = file.takeFlag('sasl.oauthbearer.header.urlencode')
  const credential = (kind: 'id' | 'secret', option: string): string => {
    const names = [`sasl.oauthbearer.client.credentials.client.${kind}`, `sasl.oauthbearer.client.${kind}`]
    const value = file.take(...names) || module.take(option, `oauth.client.${kind}`)
    if (!value) throw file.refusal(`the token endpoint needs ${names.join(', ')}, or ${option} in sasl.jaas.config`)
    return isEncoded ? new URLSearchParams({ '': value }).toString().slice(1) : value
  }
  const scope = file.take('sasl.oauthbearer.scope') || module.take('scope') || ''
  // Unless asked to encode it, Java and librdkafka paste the scope into the form. So users write a%20b, or a&audience=b.
  const form = new URLSearchParams(isEncoded ? { scope } : `scope=${scope}`)
  for (const name of ['scope', 'audience']) form.append(name, module.take(`oauth.${name}`) ?? '')
  return {
    url,
    clientId: credential('id', 'clientId'),
    clientSecret: credential('secret', 'clientSecret'),
    parameters: Object.fromEntries([...form].filter(([, value]) => value !== '')),
    ...(url.startsWith('https:') && { tls: tlsOptionsIn(module) }),
  }
}

function urlIn(file: ClientProperties, module: ClientProperties): string {
  const url = file.take(URL_SETTING) || module.take('oauth.token.endpoint.uri')
  if (!url) {
    throw file.refusal(
      `OAUTHBEARER needs ${URL_SETTING}; for an unsecured token, put unsecuredLoginStringClaim_sub="NAME" into sasl.jaas.config, or set enable.sasl.oauthbearer.unsecure.jwt=true`,
    )
  }
  if (!/^(https?|file):/i.test(url) || !URL.canParse(url)) {
    throw file.refusal(`${URL_SETTING} must be an https:, http: or file: URL, without quotes`)
  }
  if (
    javaProperty(file.variables, ALLOWED_URLS)
      ?.split(',')
      .some((each) => each === url || each === '*') === false
  ) {
    throw file.refusal(`${URL_SETTING} is not allowed; add it to -D${ALLOWED_URLS} in KAFKA_OPTS`)
  }
  return new URL(url).href
}

/** Converts librdkafka's description of an unsecured token to the options of Java's login module. @throws {CommandError} */
export function unsecuredOptionsIn(file: ClientProperties): Readonly<Record<string, string>> {
  const name = 'sasl.oauthbearer.config'
  const config = file.part(name, pairsIn(file, name, / +/))
  const claim = config.take('principalClaimName') || 'sub'
  const principal = config.take('principal')
  const scope = config.take('scope')
  if (!principal) throw config.refusal('an unsecured token needs principal=NAME')
  const options = {
    unsecuredLoginPrincipalClaimName: claim,
    unsecuredLoginLifetimeSeconds: config.take('lifeSeconds') ?? '3600',
    [`unsecuredLoginStringClaim_${claim}`]: principal,
    ...(scope && { [`unsecuredLoginListClaim_${config.take('scopeClaimName') || 'scope'}`]: `,${scope}` }),
    ...Object.fromEntries(
      config.takeAll('extension_').map(([key, value]) => [`unsecuredLoginExtension_${key}`, value]),
    ),
  }
  config.warnOfMistakes()
  return options
}

function pairsIn(file: ClientProperties, name: string, separator: RegExp): Pairs {
  const parts = (file.take(name) ?? '').split(separator).filter((part) => part !== '')
  return parts.map((part) => {
    const [, key, value] = /^([^=]+)=(.*)$/.exec(part) ?? []
    if (key === undefined) throw file.refusal(`${name} must be a list of NAME=VALUE`)
    return [key, value!]
  })
}
