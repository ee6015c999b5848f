/**
 * What `samsa up` is started with, gathered from where people have it: options go before the variables of container images
 * (`--env`), those before the file (`--config`), the file before the defaults. Start here.
 */

import { BrokerSettings, isUnheardOf } from '../../broker/config/broker-settings.ts'
import { type ClusterPlace, clusterPlace } from '../../broker/config/cluster-settings.ts'
import { SettingError } from '../../broker/config/setting.ts'
import { overlaid } from '../../broker/config/setting-aliases.ts'
import type { Address } from '../../world/network.ts'
import { wrongUsage } from '../command-error.ts'
import { type LogFormat, say } from '../log-lines.ts'
import { UP_DEFAULTS } from '../option-values.ts'
import type { UpOptions } from '../up.ts'
import { dataDirectory } from './data-directory.ts'
import { readImageVariables } from './image-variables.ts'
import { readPropertiesFile } from './properties-file.ts'
import type { GivenSetting, GivenSettings } from './source.ts'
import { withAdvertised, withTypedAddress } from './typed-address.ts'

/** As it was typed, without defaults. */
export interface UpFlags extends Omit<UpOptions, 'dir' | 'host' | 'port'> {
  readonly dir?: string
  readonly host?: string
  readonly port?: number
  /** The path of a `server.properties`. */
  readonly config?: string
  /** Whether the variables of container images count. */
  readonly env?: boolean
  readonly brokers?: number
  /** What clients are told; port 0 stands for the one that it listens at. Default: where it listens. */
  readonly advertise?: Address
  /** Default: text. */
  readonly log?: LogFormat
}

/** The options with everything that the other sources say. @throws {CommandError} where a setting is refused, with its place. */
export function configured(flags: UpFlags, variables: NodeJS.ProcessEnv): UpOptions {
  const { config, env, dir: named, brokers, log: _log, ...typed } = flags
  const file = config === undefined ? {} : readConfiguration(config)
  const image = readImageVariables(env === true ? variables : {})
  if (image.withoutEffect.length > 0) say(`variables without effect here: ${image.withoutEffect.join(', ')} (for Java)`)
  const given = withoutStrangers(overlaid(file, image.settings))
  const placed = withAdvertised(withTypedAddress(given, typed), typed.advertise)
  const ofFiles = brokers === undefined ? placed : withoutPlace(given)
  const { dir, rest } = dataDirectory(overlaid(ofFiles, typedSettings(typed)), named)
  const topic = { ...image.topics, ...typed.topic }
  const place = checked(rest, brokers === undefined)
  if (place?.isBroker === false && Object.keys(topic).length > 0) {
    throw wrongUsage(`a node that is controller only has no topics; name ${Object.keys(topic).join(', ')} at a broker`)
  }
  const clusterId = typed.clusterId ?? image.clusterId
  return {
    ...UP_DEFAULTS,
    ...typed,
    topic,
    ...(dir === undefined ? {} : { dir }),
    ...(clusterId === undefined ? {} : { clusterId }),
    set: valuesOf(rest),
  }
}

/** A file of something else, such as a compose file, reads as properties that nobody knows. */
function readConfiguration(path: string): GivenSettings {
  const file = readPropertiesFile(path)
  const names = Object.keys(file)
  if (names.length === 0) say(`${path} sets nothing`)
  else if (names.every(isUnheardOf)) {
    throw wrongUsage(`${path} has no setting of a broker (${names.slice(0, 3).join(', ')}); give a server.properties`)
  }
  return file
}

/** What the options set, under Kafka's names; `--set` has the last word. */
function typedSettings({ nodeId, role, controllers, set }: Omit<UpFlags, 'dir'>): GivenSettings {
  const typed: Readonly<Record<string, GivenSetting | undefined>> = {
    'node.id': nodeId === undefined ? undefined : { value: String(nodeId), at: '--node-id' },
    'process.roles': role === undefined ? undefined : { value: role, at: '--role' },
    'controller.quorum.voters': controllers === undefined ? undefined : { value: controllers, at: '--controllers' },
  }
  const options = Object.entries(typed).flatMap(([name, one]) => (one === undefined ? [] : [[name, one] as const]))
  const sets = Object.entries(set).map(([name, value]) => [name, { value, at: `--set ${name}` }] as const)
  return overlaid(Object.fromEntries(options), Object.fromEntries(sets))
}

/** Files have settings for other programs, which Kafka passes over. */
function withoutStrangers(given: GivenSettings): GivenSettings {
  const strangers = Object.keys(given).filter(isUnheardOf)
  if (strangers.length > 0) {
    const places = strangers.map((name) => `${name} (${given[name]!.at})`)
    say(`passed over, for no such settings are known: ${places.join(', ')}`)
  }
  return without(given, strangers)
}

/** What is about a single node. */
const PLACE = [
  ...['node.id', 'broker.id', 'process.roles', 'controller.quorum.voters', 'controller.quorum.bootstrap.servers'],
  ...['listeners', 'advertised.listeners', 'listener.security.protocol.map'],
  ...['controller.listener.names', 'inter.broker.listener.name'],
]

/** The nodes of a cluster that is started in one command get their places from it. */
function withoutPlace(given: GivenSettings): GivenSettings {
  const places = PLACE.filter((name) => given[name] !== undefined)
  if (places.length > 0) say(`passed over, for --brokers says it: ${places.join(', ')}`)
  return without(given, places)
}

function without(given: GivenSettings, names: readonly string[]): GivenSettings {
  return Object.fromEntries(Object.entries(given).filter(([name]) => !names.includes(name)))
}

/** What the node is; undefined where that is said later. */
function checked(given: GivenSettings, isPlaced: boolean): ClusterPlace | undefined {
  try {
    const settings = new BrokerSettings(valuesOf(given))
    return isPlaced ? clusterPlace(settings) : undefined
  } catch (error) {
    if (!(error instanceof SettingError)) throw error
    const at = error.setting === undefined ? undefined : given[error.setting]?.at
    throw wrongUsage(at === undefined || at.startsWith('--') ? error.message : `${at}: ${error.message}`)
  }
}

function valuesOf(given: GivenSettings): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(given).map(([name, { value }]) => [name, value]))
}
