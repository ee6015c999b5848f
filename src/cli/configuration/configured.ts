/**
 * Builds the configuration of `samsa up`. In order of precedence, the sources are options, container variables
 * (`--env`), a properties file (`--config`), and defaults. Start here.
 */

import { BrokerSettings, brokerSetting, isUnknownName, meantSetting } from '../../broker/config/broker-settings.ts'
import { clusterPlace } from '../../broker/config/cluster-settings.ts'
import { kafkaConflicts } from '../../broker/config/kafka-conflicts.ts'
import { perListenerSetting } from '../../broker/config/per-listener.ts'
import { nodeSasl } from '../../broker/config/sasl/node-sasl.ts'
import { causesFirst, problemList, type SettingProblem } from '../../broker/config/setting.ts'
import { overlaid } from '../../broker/config/setting-aliases.ts'
import { PLACE_SETTINGS, settingProblems } from '../../broker/config/setting-problems.ts'
import { isKnownUnserved } from '../../broker/config/unserved-settings.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { printable } from '../../render/printable.ts'
import type { Address } from '../../world/network.ts'
import { checkMetricsOptions } from '../broker/metrics-port.ts'
import type { UpOptions } from '../broker/up.ts'
import { wrongUsage } from '../command-error.ts'
import { INTER_NODE_SETTINGS, LISTENER_SETTINGS, securedListeners } from '../local-cluster/secured-listeners.ts'
import { UP_DEFAULTS } from '../option-values.ts'
import { type LogFormat, say, sayLogLine } from '../process/log-lines.ts'
import { isProviderSetting, providedValue } from './config-providers.ts'
import { DIRECTORY_SETTINGS, dataDirectory } from './data-directory.ts'
import { readImageVariables } from './image-variables.ts'
import { JAAS_FILE_SETTING, withJaasFile } from './jaas-file.ts'
import { readPropertiesFile } from './properties-file.ts'
import type { GivenSetting, GivenSettings } from './source.ts'
import { withAdvertised, withImpliedListeners, withTypedAddress } from './typed-address.ts'
import { valueHint, warnOfLiterals } from './value-hints.ts'
import { checkZooKeeper } from './zookeeper.ts'

/** The options that the user passed, without defaults. */
export interface UpFlags extends Omit<UpOptions, 'dir' | 'host' | 'port'> {
  readonly dir?: string
  readonly host?: string
  readonly port?: number
  /** The path of a `server.properties`. */
  readonly config?: string
  /** Whether to read the `KAFKA_…` variables. */
  readonly env?: boolean
  readonly brokers?: number
  /** The port of the control API. */
  readonly control?: number
  readonly controlHost?: string
  /** The faults with which the cluster of the control API starts, as JSON. */
  readonly fault?: readonly string[]
  /** Whether the control API serves the live picture. */
  readonly ui?: boolean
  /** The address to advertise. Port 0 means the listening port. Default: the listening address. */
  readonly advertise?: Address
  /** Default: text. */
  readonly log?: LogFormat
}

/** Merges the options with the other sources. @throws {CommandError} with every problem of the settings, and where each was set. */
export function configured(flags: UpFlags, variables: NodeJS.ProcessEnv, { checksSasl = true } = {}): UpOptions {
  const { config, env, dir: named, brokers, log: _log, ...typed } = flags
  checkMetricsOptions(flags)
  const problems: SettingProblem[] = []
  const report = (problem: SettingProblem): void => void problems.push(problem)
  const file = config === undefined ? {} : readConfiguration(config)
  const image = readImageVariables(env === true ? variables : {}, report)
  if (image.withoutEffect.length > 0)
    say(`variables without effect here: ${image.withoutEffect.join(', ')} (they configure Java)`)
  const stored = overlaid(file, image.settings)
  const options = typedSettings(typed)
  const resolve = (setting: GivenSetting) => providedValue(setting, { ...stored, ...options }, variables)
  // `samsa format` needs no secrets, and may run where they are not available.
  const isNeeded = (name: string) => checksSasl || !isCredential(name)
  const given = provided(withoutUnknown(stored), resolve, (name) => isNeeded(name) && !Object.hasOwn(options, name))
  const isSingleNode = clusterOptionOf(flags) === undefined
  const completed =
    'advertised.listeners' in image.settings ? withImpliedListeners(given, typed.host ?? UP_DEFAULTS.host) : given
  const overrides = provided(options, resolve, isNeeded)
  const all = isSingleNode
    ? withJaasFile(overlaid(withAddresses(completed, flags), overrides), variables)
    : clusterSettings(completed, overrides, flags, variables)
  if (isSingleNode) problems.push(...checkZooKeeper(all))
  const dir = named ?? dataDirectory(all, report)
  const set = valuesOf(without(all, DIRECTORY_SETTINGS))
  secrets.learnSettings(set)
  const topic = { ...image.topics, ...typed.topic }
  refuse([...problems, ...settingProblems(set, { checksPlace: isSingleNode, checksSasl })], all)
  const values = Object.values(without(all, ['internal.sasl.jaas.file']))
  warnOfLiterals([...values, ...(image.clusterId === undefined ? [] : [image.clusterId])])
  for (const conflict of kafkaConflicts(new BrokerSettings(set))) say(conflict)
  const topics = Object.keys(topic)
  if (isSingleNode && topics.length > 0) checkCanCreate(new BrokerSettings(set), topics.join(', '))
  const clusterId = typed.clusterId ?? image.clusterId?.value
  return {
    ...UP_DEFAULTS,
    ...typed,
    topic,
    ...(dir === undefined ? {} : { dir }),
    ...(clusterId === undefined ? {} : { clusterId }),
    set,
  }
}

/** The option that makes `samsa up` assign the ids, roles and addresses itself, if there is one. */
export function clusterOptionOf({ brokers, control, ui }: UpFlags): string | undefined {
  if (control !== undefined) return '--control'
  if (ui) return '--ui'
  return brokers === undefined ? undefined : '--brokers'
}

/** A node creates its starting topics as a client of its inter-broker listener. @throws {CommandError} if it cannot. */
function checkCanCreate(settings: BrokerSettings, topics: string): void {
  const place = clusterPlace(settings)
  if (!place.isBroker) throw wrongUsage(`a controller-only node cannot create topics; create ${topics} on a broker`)
  const { interBroker } = place.listeners
  const { listeners, toBrokers } = nodeSasl(settings, place)
  if (!listeners.has(interBroker) || toBrokers !== undefined) return
  throw wrongUsage(
    `the node must log in to its listener ${interBroker} to create ${topics}; set sasl.mechanism.inter.broker.protocol, and username and password in that mechanism's login module`,
  )
}

/** Kafka has about 330 settings. The limit bounds the search for misspelt names. */
const FILE_SETTINGS_MAX = 1000

/** @throws {CommandError} */
export function readConfiguration(path: string): GivenSettings {
  return checkedConfiguration(path, readPropertiesFile(path))
}

/** Almost any text, a compose file too, parses as properties. So a file without one known setting is rejected. */
export function checkedConfiguration(path: string, file: GivenSettings): GivenSettings {
  const names = Object.keys(file)
  if (names.length > FILE_SETTINGS_MAX) {
    throw wrongUsage(`${path} has more than ${FILE_SETTINGS_MAX} settings; pass a server.properties file`)
  }
  if (names.length === 0) say(`${path} contains no settings`)
  else if (names.every((name) => isUnknownName(name) && meantSetting(name) === undefined)) {
    const isEnvFile = names.every((name) => /^([A-Z][A-Z\d_]*|export)$/.test(name))
    const advice = isEnvFile ? 'export its variables and pass --env instead' : 'pass a server.properties file'
    throw wrongUsage(printable(`${path} has no broker settings (${names.slice(0, 3).join(', ')}); ${advice}`))
  }
  return file
}

/** The settings that options stand for, with Kafka's names. `--set` overrides the other options. */
export function typedSettings({
  nodeId,
  role,
  controllers,
  set,
}: Pick<UpFlags, 'nodeId' | 'role' | 'controllers' | 'set'>): GivenSettings {
  const typed: Readonly<Record<string, GivenSetting | undefined>> = {
    'node.id': nodeId === undefined ? undefined : { value: String(nodeId), at: '--node-id' },
    'process.roles': role === undefined ? undefined : { value: role, at: '--role' },
    'controller.quorum.voters': controllers === undefined ? undefined : { value: controllers, at: '--controllers' },
  }
  const options = Object.entries(typed).flatMap(([name, one]) => (one === undefined ? [] : [[name, one] as const]))
  const sets = Object.entries(set).map(([name, value]) => [name, { value, at: `--set ${name}` }] as const)
  return overlaid(Object.fromEntries(options), Object.fromEntries(sets))
}

/** Files may have settings for other programs, which Kafka ignores too. A misspelling that would lose a setting stays, and is refused. */
export function withoutUnknown(given: GivenSettings): GivenSettings {
  const foreign: string[] = []
  const misspelt: string[] = []
  for (const name of Object.keys(given).filter(isUnknownName)) {
    if (name === JAAS_FILE_SETTING || isProviderSetting(name)) continue
    const meant = meantSetting(name)
    if (meant === undefined) foreign.push(name)
    else if (isKnownUnserved(meant) || given[meant] !== undefined) {
      misspelt.push(name)
      sayLogLine('warn', `${given[name]!.at}: ignoring the unknown setting ${name}; did you mean ${meant}?`)
    }
  }
  const places = foreign.map((name) => `${name} (${given[name]!.at})`)
  if (places.length > 0) say(`ignoring unknown settings: ${places.join(', ')}`)
  return without(given, [...foreign, ...misspelt])
}

function withAddresses(given: GivenSettings, flags: UpFlags): GivenSettings {
  return withAdvertised(withTypedAddress(given, flags), flags.advertise)
}

/** A cluster assigns the ids, roles and addresses itself. `--brokers` keeps the listeners for clients if one has TLS or SASL. */
function clusterSettings(
  stored: GivenSettings,
  overrides: GivenSettings,
  flags: UpFlags,
  variables: NodeJS.ProcessEnv,
): GivenSettings {
  const option = clusterOptionOf(flags)!
  const isSecured = option === '--brokers' && securedListeners(valuesOf(overlaid(stored, overrides))) !== undefined
  const assigned = PLACE_SETTINGS.filter((name) => !isSecured || !LISTENER_SETTINGS.includes(name))
  const merged = withJaasFile(overlaid(withoutAssigned(stored, assigned, option), overrides), variables)
  return isSecured
    ? withAddresses(withoutAssigned(merged, INTER_NODE_SETTINGS, option), flags)
    : withoutCredentials(merged, option)
}

function withoutAssigned(given: GivenSettings, assigned: readonly string[], option: string): GivenSettings {
  const places = assigned.filter((name) => given[name] !== undefined)
  if (places.length > 0) say(`ignoring settings that ${option} assigns itself: ${places.join(', ')}`)
  return without(given, places)
}

function withoutCredentials(given: GivenSettings, option: string): GivenSettings {
  const names = Object.keys(given).filter(isCredential)
  if (names.length > 0)
    say(`ignoring credentials, because this cluster of ${option} has only PLAINTEXT listeners: ${names.join(', ')}`)
  return without(given, names)
}

/** Whether it is a secret of TLS or SASL. DescribeConfigs also withholds `super.users`, which applies to every listener. */
function isCredential(name: string): boolean {
  return /(^|\.)(ssl|sasl)\./.test(name) && (brokerSetting(name) ?? perListenerSetting(name))?.isSecret === true
}

/** Resolves the references in the needed settings. The broker does not get the settings of the config providers. */
function provided(
  given: GivenSettings,
  resolve: (setting: GivenSetting) => string,
  isNeeded: (name: string) => boolean,
): GivenSettings {
  const entries = Object.entries(given).filter(([name]) => !isProviderSetting(name))
  return Object.fromEntries(
    entries.map(([name, one]) => [name, isNeeded(name) ? { at: one.at, value: resolve(one) } : one]),
  )
}

function without(given: GivenSettings, names: readonly string[]): GivenSettings {
  const omitted = new Set(names)
  return Object.fromEntries(Object.entries(given).filter(([name]) => !omitted.has(name)))
}

/** @throws {CommandError} if there are problems; each is listed with its line or variable. */
export function refuse(problems: readonly SettingProblem[], given: GivenSettings): void {
  if (problems.length === 0) return
  const messages = causesFirst(problems).map(({ kind, setting, message }) => {
    const source = setting !== undefined && Object.hasOwn(given, setting) ? given[setting] : undefined
    const hint = kind === 'invalid' && source !== undefined ? valueHint(source.value) : undefined
    const place = source === undefined || source.at.startsWith('--') ? '' : `${source.at}: `
    return printable(`${place}${message}${hint === undefined ? '' : ` (${hint})`}`)
  })
  throw wrongUsage(problemList(messages))
}

export function valuesOf(given: GivenSettings): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(given).map(([name, { value }]) => [name, value]))
}
