/** A node's SASL settings: what its listeners offer, and how it authenticates to other nodes. */

import type { ClientSasl } from '../../../wire/sasl/client-sasl.ts'
import { credentialsOf, saslMechanismOf, unsupportedMechanism } from '../../../wire/sasl/login-modules.ts'
import type { BrokerSettings } from '../broker-settings.ts'
import { type ClusterPlace, isOnlyController } from '../cluster-settings.ts'
import type { SecurityProtocol } from '../listener-parsing.ts'
import { controllerListenerNames } from '../node-listeners.ts'
import { type ReportProblem, SettingError, type SettingProblem } from '../setting.ts'
import { enabledMechanisms, type ListenerSasl, listenerSasl } from './listener-sasl.ts'
import { loginModuleOf, missingLoginModule } from './login-module.ts'

export interface NodeSasl {
  /** The SASL listeners, by name. */
  readonly listeners: ReadonlyMap<string, ListenerSasl>
  /** Undefined if those connections do not use SASL. */
  readonly toBrokers: ClientSasl | undefined
  readonly toControllers: ClientSasl | undefined
}

export function usesSasl(protocol: SecurityProtocol): boolean {
  return protocol === 'SASL_PLAINTEXT' || protocol === 'SASL_SSL'
}

/** With `report`, every problem is passed to it. @throws {SettingError} with every problem, if there is no `report`. */
export function nodeSasl(settings: BrokerSettings, place: ClusterPlace, report?: ReportProblem): NodeSasl {
  // Several listeners and mechanisms may share a faulty setting.
  const problems = new Map<string, SettingProblem>()
  const add = (problem: SettingProblem): void => void problems.set(problem.message, problem)
  const { broker, controller, interBroker, controllerProtocol } = place.listeners
  const secured = [...broker, ...controller].filter(({ protocol }) => usesSasl(protocol))
  const listeners = new Map(secured.map(({ name }) => [name, listenerSasl(settings, name, add)]))
  // The only node of a cluster connects to no other, so it may lack credentials.
  const isAlone = isOnlyController(place)
  const credentials = (listener: string, setting: MechanismSetting): ClientSasl | undefined => {
    const found = credentialsFor(settings, listener, setting, listeners.has(listener))
    if ('mechanism' in found) return found
    if (!isAlone) add(found)
    return undefined
  }
  const toBrokers = listeners.has(interBroker) ? credentials(interBroker, INTER_BROKER) : undefined
  const toControllers = usesSasl(controllerProtocol)
    ? credentials(controllerListenerNames(settings)[0]!, CONTROLLER)
    : undefined
  if (place.isController && !isAlone && toControllers?.mechanism.startsWith('SCRAM') === true) {
    const message = `${CONTROLLER} cannot be SCRAM on a controller with other voters: the credentials are in the metadata log, which is only readable once the voters have connected. Use PLAIN or SSL between controllers`
    add({ kind: 'unsupported', setting: CONTROLLER, message })
  }
  if (report !== undefined) for (const problem of problems.values()) report(problem)
  else if (problems.size > 0) throw new SettingError([...problems.values()])
  return { listeners, toBrokers, toControllers }
}

const INTER_BROKER = 'sasl.mechanism.inter.broker.protocol'
const CONTROLLER = 'sasl.mechanism.controller.protocol'

type MechanismSetting = typeof INTER_BROKER | typeof CONTROLLER

/** A node connects to a listener of another node with its own login module for the listener of that name. */
function credentialsFor(
  settings: BrokerSettings,
  listener: string,
  setting: MechanismSetting,
  isOwnListener: boolean,
): ClientSasl | SettingProblem {
  const name = settings.value(setting)
  const mechanism = saslMechanismOf(name)
  if (mechanism === undefined) {
    const subject = settings.isSet(setting) ? `${setting}:` : `listener ${listener} needs ${setting}, whose default`
    return { kind: 'unsupported', setting, message: `${subject} ${unsupportedMechanism(name)}` }
  }
  if (isOwnListener && !enabledMechanisms(settings, listener).includes(mechanism)) {
    const message = `${setting} is ${mechanism}, which is not in sasl.enabled.mechanisms of listener ${listener}`
    return { kind: 'conflict', setting, message }
  }
  const module = loginModuleOf(settings, listener, mechanism) ?? missingLoginModule(listener, mechanism)
  if ('message' in module) return module
  const sasl = credentialsOf(mechanism, module)
  if (typeof sasl !== 'string') return sasl
  return {
    kind: 'conflict',
    message: `the login module of listener ${listener} cannot connect to other nodes: ${sasl}`,
  }
}
