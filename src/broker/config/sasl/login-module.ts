/**
 * Finds the JAAS login module of a listener's mechanism. In order of precedence, it comes from:
 * 1. `listener.name.LISTENER.MECHANISM.sasl.jaas.config`;
 * 2. the JAAS file's section `LISTENER.KafkaServer`, or else `KafkaServer`;
 * 3. `sasl.jaas.config` without the mechanism's prefix, where Kafka would refuse to start.
 */

import type { SaslMechanism } from '../../../wire/sasl/client-sasl.ts'
import { type LoginModule, parseJaasFile, parseLoginModule } from '../../../wire/sasl/jaas.ts'
import { LOGIN_MODULES } from '../../../wire/sasl/login-modules.ts'
import type { BrokerSettings } from '../broker-settings.ts'
import { perListenerName } from '../per-listener.ts'
import type { SettingProblem } from '../setting.ts'

const SETTING = 'sasl.jaas.config'

/** Returns undefined if there is no module for the mechanism. A problem quotes nothing of the configuration. */
export function loginModuleOf(
  settings: BrokerSettings,
  listener: string,
  mechanism: SaslMechanism,
): LoginModule | SettingProblem | undefined {
  const className = LOGIN_MODULES[mechanism]
  const text = settings.ofListener(listener, SETTING, mechanism)
  if (settings.isSetForListener(listener, SETTING, mechanism)) {
    const setting = perListenerName(listener, SETTING, mechanism)
    const module = parseLoginModule(text)
    if (typeof module !== 'string' && fits(module, mechanism)) return module
    const problem = typeof module === 'string' ? module : `${mechanism} needs the login module ${className}`
    return { kind: 'invalid', setting, message: `${setting}: ${problem}` }
  }
  const sections = parseJaasFile(settings.value('internal.sasl.jaas.file'))
  if (typeof sections === 'string') return { kind: 'invalid', message: `the JAAS file, ${sections}` }
  const modules = sections.get(`${listener.toLowerCase()}.KafkaServer`) ?? sections.get('KafkaServer') ?? []
  const inFile = modules.find((each) => each.className === className) ?? modules.find((each) => fits(each, mechanism))
  if (inFile !== undefined || text === '') return inFile
  const module = parseLoginModule(text)
  if (typeof module === 'string') return { kind: 'invalid', message: `${SETTING}: ${module}` }
  return fits(module, mechanism) ? module : undefined
}

/** The problem of a mechanism that needs a login module and has none. */
export function missingLoginModule(listener: string, mechanism: SaslMechanism): SettingProblem {
  const setting = `${perListenerName(listener, SETTING, mechanism)}=${LOGIN_MODULES[mechanism]} required …;`
  const file = 'java.security.auth.login.config to a JAAS file whose section KafkaServer has that module'
  return {
    kind: 'conflict',
    message: `${mechanism} on listener ${listener} has no login module; set ${setting} or set ${file}`,
  }
}

/** SCRAM takes only this node's own name and password from the module, and Kafka lets PLAIN's supply those too. */
function fits({ className }: LoginModule, mechanism: SaslMechanism): boolean {
  return className === LOGIN_MODULES[mechanism] || (mechanism.startsWith('SCRAM') && className === LOGIN_MODULES.PLAIN)
}
