/**
 * What Kafka's container images make of their variables. Each has its own rules, and its own values beneath them.
 * Source: `KafkaDockerWrapper` of Apache Kafka, and the scripts of Confluent's, Bitnami's and wurstmeister's images.
 */

import { isUnknownName } from '../../../broker/config/broker-settings.ts'
import { isPlaceholder, merged, type Settings } from '../../../what-if/described/description.ts'
import { isRead } from '../../../what-if/settings/cluster-settings.ts'
import { anyOf } from '../../../what-if/settings/names.ts'
import { isKafkaVersion, versionInConfluent } from '../../../what-if/settings/versions.ts'
import { isSettingVariable, settingName } from '../../configuration/image-variables.ts'
import { PLACEHOLDER, refusal } from './refusal.ts'

export interface Image {
  readonly name: string
  /** Matches its repository in any registry. */
  readonly repository: RegExp
  /** The settings that it has unless a variable replaces them. `isBare` says that no variable is a setting. */
  base(isBare: boolean): Readonly<Record<string, string>>
  /** Undefined if the image does not make a setting of this variable. */
  settingOf(variable: string): string | undefined
  versionOf(tag: string): string | undefined
  /** The folders that it declares as volumes, which Compose keeps. */
  readonly volumes: readonly string[]
}

/** The `server.properties` that comes with Kafka has these. */
const SHIPPED = {
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
}
const ALONE = {
  ...SHIPPED,
  'process.roles': 'broker,controller',
  'controller.quorum.voters': '1@localhost:9093',
  'log.dirs': '/tmp/kraft-combined-logs',
}
/** Bitnami also takes these without `CFG_`, and then prefers that form. */
const ALIASES = anyOf(
  '(advertised.)?listeners|(broker|node).id|controller.quorum.(voters|bootstrap.servers)|process.roles|default.replication.factor',
  '(delete.topic|auto.create.topics).enable|inter.broker.listener.name|listener.security.protocol.map|message.max.bytes',
  'log.(dirs|flush.interval.(messages|ms)|message.format.version|retention.(bytes|hours)|segment.bytes)|num.partitions',
  'num.(io.threads|network.threads|recovery.threads.per.data.dir)|offsets.topic.replication.factor|socket.*.bytes',
  'transaction.state.log.(min.isr|replication.factor)|zookeeper.(connect|connection.timeout.ms)',
)
const RENAMED: Readonly<Record<string, string>> = {
  KAFKA_LOGS_DIRS: 'log.dirs',
  KAFKA_SEGMENT_BYTES: 'log.segment.bytes',
  KAFKA_MAX_MESSAGE_BYTES: 'message.max.bytes',
}
/** Only a broker or a controller has one of these. */
const OF_NODE = /^KAFKA_(CFG_)?(PROCESS_ROLES|(BROKER|NODE)_ID|(ADVERTISED_)?LISTENERS|ADVERTISED_HOST_NAME)$/

const plainSetting = (variable: string) =>
  isSettingVariable(variable) && !/^KAFKA_(CFG|REST)_/.test(variable)
    ? settingName(variable.slice('KAFKA_'.length))
    : undefined
const leadingVersion = (tag: string) => [/^\d+\.\d+(\.\d+)?/.exec(tag)?.[0]].find(isKafkaVersion)

const confluent: Image = {
  name: "Confluent's image",
  repository: /(^|\/)confluentinc\/cp-(kafka|server|enterprise-kafka)$/,
  base: () => ({ 'log.dirs': '/var/lib/kafka/data' }),
  settingOf: plainSetting,
  versionOf: (tag) => versionInConfluent(/^[\d.]*/.exec(tag)![0]),
  volumes: ['/var/lib/kafka/data'],
}

export const images = {
  apache: {
    name: "Apache's image",
    repository: /(^|\/)apache\/kafka(-native)?$/,
    base: (isBare) => (isBare ? ALONE : {}),
    settingOf: plainSetting,
    versionOf: leadingVersion,
    volumes: ['/var/lib/kafka/data'],
  },
  confluent,
  confluentLocal: {
    ...confluent,
    repository: /(^|\/)confluentinc\/confluent-local$/,
    base: () => ({ ...ALONE, 'group.initial.rebalance.delay.ms': '0' }),
  },
  bitnami: {
    name: "Bitnami's image",
    repository: /(^|\/)bitnami(legacy|secure)?\/kafka$/,
    base: () => ({ ...SHIPPED, 'log.dirs': '/bitnami/kafka/data' }),
    settingOf: (variable) =>
      variable.startsWith('KAFKA_CFG_')
        ? variable.slice('KAFKA_CFG_'.length).toLowerCase().replaceAll('_', '.')
        : (RENAMED[variable] ?? [plainSetting(variable) ?? ''].find(ALIASES.has)),
    versionOf: leadingVersion,
    volumes: ['/bitnami/kafka'],
  },
  wurstmeister: {
    name: "wurstmeister's image",
    repository: /(^|\/)wurstmeister\/kafka$/,
    // Its folder has the container's name in it, so a new container does not find the files.
    base: () => ({ ...SHIPPED, 'group.initial.rebalance.delay.ms': '0', 'log.dirs': '/kafka-logs-HOSTNAME' }),
    settingOf: plainSetting,
    // The tag may begin with the version of Scala. The last release of the image has Kafka 2.8.1.
    versionOf: (tag) => (tag === 'latest' ? '2.8.1' : leadingVersion(tag.replace(/^2\.1\d-/, ''))),
    volumes: ['/kafka'],
  },
} satisfies Readonly<Record<string, Image>>

export function hasNodeVariables(names: readonly string[]): boolean {
  return names.some((name) => OF_NODE.test(name))
}

/** `at` is where the image is chosen. @throws {CommandError} if the roles or the voters are placeholders */
export function settingsOfContainer(image: Image, variables: Settings, at: string) {
  const entries = Object.entries(variables).filter(([variable]) => variable.startsWith('KAFKA_'))
  const [preferred, others] = [false, true].map((hasPrefix) =>
    entries.flatMap(([variable, given]) => {
      const name = variable.startsWith('KAFKA_CFG_') === hasPrefix ? image.settingOf(variable) : undefined
      return name === undefined ? [] : [[name, given] as const]
    }),
  )
  const own = merged(Object.fromEntries(others!), Object.fromEntries(preferred!))
  const base = Object.entries(image.base(Object.keys(own).length === 0)).map(([name, value]) => [
    name,
    { value, at: `${image.name} (${at})` },
  ])
  const settings = merged(Object.fromEntries(base), own)
  checkRoles(settings)
  const ignored = entries.flatMap(([variable, { at: place }]) => {
    const meant = settingName(variable.replace(/^KAFKA_(CFG_)?/, ''))
    const matters =
      isRead(meant) || (!isUnknownName(meant) && /^(process|controller\.quorum|broker\.rack|authorizer)/.test(meant))
    const right = `KAFKA_${variable.startsWith('KAFKA_CFG_') ? variable.slice('KAFKA_CFG_'.length) : `CFG_${variable.slice('KAFKA_'.length)}`}`
    return matters && image.settingOf(variable) === undefined
      ? `${variable} (${place}) has no effect in ${image.name}, which takes ${right}.`
      : []
  })
  return { settings, caveats: ignored }
}

/** The other settings are checked when the search reads them. @throws {CommandError} */
export function checkRoles(settings: Settings): void {
  for (const name of ['process.roles', 'controller.quorum.voters']) {
    const { value = '', at = '' } = settings[name] ?? {}
    const hasVoters = value.split(',').every((voter) => /^\s*[^@]+@/.test(voter))
    if (isPlaceholder(value) && !hasVoters)
      throw refusal(at, `${name} ${PLACEHOLDER}; set its variable, or render the file first`)
  }
}
