/** The security of one listener. It is resolved apart from the others, so that a problem of one listener affects no other. */

import type { ClientSasl } from '../../wire/sasl/client-sasl.ts'
import type { TlsListenerOptions } from '../../world/tls.ts'
import type { BrokerSettings } from './broker-settings.ts'
import type { ClusterPlace } from './cluster-settings.ts'
import { controllerListenerNames, type NodeListener } from './node-listeners.ts'
import { securityToward } from './node-security.ts'
import type { ListenerSasl } from './sasl/listener-sasl.ts'
import { nodeSasl } from './sasl/node-sasl.ts'
import type { ReportProblem } from './setting.ts'
import { checkListenerTls, listenerTls } from './tls-options.ts'

/** It applies to accepted connections, and to those that this node opens to the listener of that name on other nodes. */
export interface ListenerSecurity {
  readonly tls: TlsListenerOptions | undefined
  readonly mappingRules: string
  readonly mechanisms: ListenerSasl | undefined
  /** Undefined unless nodes connect to each other through this listener, with SASL. */
  readonly credentials: ClientSasl | undefined
}

/** Returns the first problem if there is one. It reads no file. Without `listener`, the result is for connections to the controllers. */
export function listenerSecurity(
  settings: BrokerSettings,
  place: ClusterPlace,
  listener: NodeListener | undefined,
): ListenerSecurity | string {
  const problems: string[] = []
  const report: ReportProblem = ({ message }) => void problems.push(message)
  const toControllers = controllerListenerNames(settings)[0]!
  const { name, protocol } = listener ?? { name: toControllers, protocol: place.listeners.controllerProtocol }
  if (listener !== undefined) checkListenerTls(settings, listener, report)
  const broker = listener === undefined ? [] : [listener]
  const controllerProtocol = name === toControllers ? protocol : 'PLAINTEXT'
  const listeners = { ...place.listeners, broker, controller: [], controllerProtocol }
  const sasl = nodeSasl(settings, { ...place, listeners }, report)
  return (
    problems[0] ?? {
      tls:
        listener === undefined ? securityToward(settings, name, protocol).tls : listenerTls(settings, name, protocol),
      mappingRules: settings.ofListener(name, 'ssl.principal.mapping.rules'),
      mechanisms: sasl.listeners.get(name),
      credentials: sasl.toBrokers ?? sasl.toControllers,
    }
  )
}

/** Whether two securities, or two parts of them, come from the same settings. The contents of files are not compared. */
export function isSameSecurity<Part>(a: Part, b: Part): boolean {
  const textOf = (part: Part) => JSON.stringify(part, (_, value) => (value instanceof Map ? [...value] : value))
  return textOf(a) === textOf(b)
}

/** Whether the listener refuses the PLAIN password with which this node logs in to others. */
export function refusesOwnLogin({ credentials, mechanisms = [] }: ListenerSecurity): boolean {
  if (credentials?.mechanism !== 'PLAIN') return false
  return mechanisms.some(
    (each) => each.kind === 'passwords' && each.passwords.get(credentials.username) !== credentials.password,
  )
}

/** The files with the keys of signed tokens. */
export function tokenKeyUrls({ mechanisms = [] }: ListenerSecurity): readonly string[] {
  return mechanisms.flatMap((each) => (each.kind === 'signed tokens' ? each.keysUrl : []))
}
