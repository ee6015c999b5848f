/**
 * The environment variables of Kafka's container images: `KAFKA_NUM_PARTITIONS` is `num.partitions`. After the prefix,
 * `_` stands for `.`, `__` for `_` and `___` for `-`, as in Apache's and Confluent's images. Bitnami's prefix is
 * `KAFKA_CFG_`. Some variables are not settings. Those for the JVM are ignored except for the JAAS file, `CLUSTER_ID` is the id for formatting
 * an empty directory, and `KAFKA_CREATE_TOPICS` works as in wurstmeister's image.
 */

import type { ReportProblem } from '../../broker/config/setting.ts'
import type { TopicOptions } from '../../cluster/topics/create-topics.ts'
import { parseLoginModule } from '../../wire/sasl/jaas.ts'
import { messageOf } from '../../world/message-of.ts'
import type { StartingTopics } from '../broker/starting-topics.ts'
import { startingTopic } from '../option-values.ts'
import { readImageSecrets, SECRET_VARIABLES } from './image-secrets.ts'
import { JAAS_FILE_SETTING } from './jaas-file.ts'
import { javaProperty } from './java-options.ts'
import type { GivenSetting, GivenSettings } from './source.ts'

export interface ImageVariables {
  readonly settings: GivenSettings
  readonly clusterId?: GivenSetting
  /** The topics in `KAFKA_CREATE_TOPICS`, by name. */
  readonly topics: StartingTopics
  /** The names of the variables that are set but only concern Java. */
  readonly withoutEffect: readonly string[]
}

const SETTING = /^KAFKA_(?:CFG_)?(.+)$/
const CREATE_TOPICS = 'KAFKA_CREATE_TOPICS'
const CLUSTER_ID = ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID']
/** Options of the JVM and of its logging. */
const JAVA_VARIABLE = /^KAFKA_(HEAP_OPTS|OPTS|JVM_PERFORMANCE_OPTS|GC_LOG_OPTS|JMX_.*|(TOOLS_)?LOG4J.*|DEBUG)$/
/** Set by the image itself, or by Kubernetes if there is a service named kafka, and not by the user. */
const PLATFORM_VARIABLE = /^KAFKA_(VERSION|HOME|ENABLE_KRAFT|SERVICE_HOST|SERVICE_PORT.*|PORT|PORT_\d+_.*)$/

/** Reads the variables of Kafka's images and ignores all others. */
export function readImageVariables(
  variables: Readonly<Record<string, string | undefined>>,
  report: ReportProblem,
): ImageVariables {
  const settings: Record<string, GivenSetting> = {}
  const withoutEffect: string[] = []
  for (const name of Object.keys(variables).sort()) {
    const setting = SETTING.exec(name)?.[1]
    if (setting === undefined || isOfImage(name)) continue
    const jaasFile = name === 'KAFKA_OPTS' ? javaProperty(variables, JAAS_FILE_SETTING) : undefined
    if (jaasFile !== undefined) settings[JAAS_FILE_SETTING] = { value: jaasFile, at: name }
    else if (JAVA_VARIABLE.test(name)) withoutEffect.push(name)
    else settings[settingName(setting)] = { value: withoutEscapes(name, variables[name]!), at: name }
  }
  Object.assign(settings, readImageSecrets(variables, report))
  // An env file with Windows line ends leaves a carriage return in every value.
  const ids = CLUSTER_ID.map((name) => ({ value: variables[name]?.trim() ?? '', at: name }))
  const clusterId = ids.find(({ value }) => value !== '')
  const topics = topicsIn(variables[CREATE_TOPICS] ?? '', report)
  return { settings, topics, withoutEffect, ...(clusterId === undefined ? {} : { clusterId }) }
}

/** Whether the variable stands for a setting of the broker. */
export function isSettingVariable(name: string): boolean {
  return SETTING.test(name) && !isOfImage(name) && !JAVA_VARIABLE.test(name)
}

function isOfImage(name: string): boolean {
  return name === CREATE_TOPICS || CLUSTER_ID.includes(name) || PLATFORM_VARIABLE.test(name) || name in SECRET_VARIABLES
}

/**
 * The images copy values into a properties file, so compose files use its escapes. Only those are resolved that cannot be meant
 * literally, because a backslash may also be part of a password or of a path on Windows.
 */
function withoutEscapes(variable: string, value: string): string {
  const joined = value.replace(/\\\r?\n[ \t]*/g, '')
  if (joined.includes('-----BEGIN ')) return joined.replace(/\\[n ]/g, '\n')
  const isEscaped = variable.endsWith('_SASL_JAAS_CONFIG') && typeof parseLoginModule(joined) === 'string'
  return isEscaped ? joined.replace(/\\([ "=:\\])/g, '$1') : joined
}

/** Parses a list of `NAME:PARTITIONS:REPLICAS[:CLEANUP_POLICY]`, separated by commas or white space. */
function topicsIn(text: string, report: ReportProblem): StartingTopics {
  const parts = text.split(/[,\s]+/).filter((part) => part !== '')
  const topics = parts.flatMap((part) => {
    const [, topic, policy] = /^([^:]+(?::\d+){0,2})(?::([a-z]+))?$/.exec(part) ?? []
    try {
      const [[name, options]] = Object.entries(startingTopic(topic ?? part)) as [[string, TopicOptions]]
      return [[name, policy === undefined ? options : { ...options, configs: { 'cleanup.policy': policy } }] as const]
    } catch (error) {
      report({ kind: 'invalid', message: `${CREATE_TOPICS}: ${part} is not a valid topic. ${messageOf(error)}` })
      return []
    }
  })
  return Object.fromEntries(topics)
}

/** `variable` has no prefix. */
export function settingName(variable: string): string {
  return variable.toLowerCase().replaceAll('___', '-').replaceAll('__', '\0').replaceAll('_', '.').replaceAll('\0', '_')
}
