/** Reads a client's mechanism and credentials: from `sasl.jaas.config`, from librdkafka's settings, or from the JAAS file. */

import type { ClientSasl, SaslMechanism } from '../../../wire/sasl/client-sasl.ts'
import { type LoginModule, parseLoginModule } from '../../../wire/sasl/jaas.ts'
import {
  credentialsOf,
  LOGIN_MODULES,
  saslMechanismOf,
  unsupportedMechanism,
} from '../../../wire/sasl/login-modules.ts'
import { JAAS_FILE_SETTING, readJaasFile } from '../jaas-file.ts'
import { javaProperty } from '../java-options.ts'
import type { ClientProperties } from './client-properties.ts'
import { tokenSaslIn, unsecuredOptionsIn } from './oauth-settings.ts'

interface Login {
  readonly module: LoginModule
  /** Where the module is written, for messages. */
  readonly source: string
}

/** @throws {CommandError} */
export function saslIn(file: ClientProperties): ClientSasl {
  const mechanism = mechanismIn(file)
  const login = inlineLogin(file) ?? librdkafkaLogin(file, mechanism) ?? jaasFileLogin(file, mechanism)
  const options = [...(login?.module.options ?? [])]
  const sasl =
    mechanism === 'OAUTHBEARER' ? tokenSaslIn(file, login?.source ?? 'the token endpoint', options) : undefined
  if (sasl !== undefined) return sasl
  if (login === undefined) {
    throw file.refusal(
      `${mechanism} needs sasl.jaas.config, a JAAS file in KAFKA_OPTS, or sasl.username and sasl.password`,
    )
  }
  const credentials = credentialsOf(mechanism, login.module)
  if (typeof credentials === 'string') throw file.refusal(`${login.source}: ${credentials}`)
  const ignored = options.filter(([name]) => !/^(username$|password$|tokenauth$|unsecuredLogin)/.test(name))
  file.part(login.source, ignored).warnOfMistakes()
  return credentials
}

function mechanismIn(file: ClientProperties): SaslMechanism {
  const name = file.take('sasl.mechanism', 'sasl.mechanisms')?.toUpperCase()
  if (!name) throw file.refusal(`sasl.mechanism is not set, and its default ${unsupportedMechanism('GSSAPI')}`)
  const mechanism = saslMechanismOf(name)
  if (mechanism === undefined) throw file.refusal(`sasl.mechanism: ${unsupportedMechanism(name)}`)
  return mechanism
}

function inlineLogin(file: ClientProperties): Login | undefined {
  const source = 'sasl.jaas.config'
  const text = file.take(source)
  if (!text) return undefined
  const module = parseLoginModule(text)
  if (typeof module === 'string') throw file.refusal(`${source}: ${module}`)
  return { module, source }
}

function librdkafkaLogin(file: ClientProperties, mechanism: SaslMechanism): Login | undefined {
  const login = (source: string, options: Readonly<Record<string, string>>): Login => ({
    module: { className: LOGIN_MODULES[mechanism], options: new Map(Object.entries(options)) },
    source,
  })
  if (mechanism === 'OAUTHBEARER') {
    if (file.take('sasl.oauthbearer.method')?.toLowerCase() === 'oidc') return login('the token endpoint', {})
    if (file.takeFlag('enable.sasl.oauthbearer.unsecure.jwt') !== true) return undefined
    return login('sasl.oauthbearer.config', unsecuredOptionsIn(file))
  }
  const username = file.take('sasl.username')
  const password = file.take('sasl.password')
  if (username && password) return login('sasl.username', { username, password })
  // The JAAS file must not log in as another user.
  if (username || password)
    throw file.refusal(`${mechanism} needs sasl.jaas.config, or sasl.username and sasl.password`)
  return undefined
}

function jaasFileLogin(file: ClientProperties, mechanism: SaslMechanism): Login | undefined {
  const own = file.take(JAAS_FILE_SETTING)
  const value = own || javaProperty(file.variables, JAAS_FILE_SETTING)
  if (value === undefined) return undefined
  const { path, sections } = readJaasFile({ value, at: own ? file.path : 'KAFKA_OPTS' }, file.variables)
  const modules = sections.get('KafkaClient') ?? []
  const module = modules.find(({ className }) => className === LOGIN_MODULES[mechanism]) ?? modules[0]
  if (module === undefined) {
    throw file.refusal(
      `sasl.jaas.config is not set, and ${path} has no section KafkaClient with a login module; add either`,
    )
  }
  return { module, source: `KafkaClient in ${path}` }
}
