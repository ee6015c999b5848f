/** Reads the settings of `samsa what-if` from files and options, each with its origin. */

import { existsSync } from 'node:fs'
import { isSecretName } from '../../real/secrets/secret-names.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { printable } from '../../render/printable.ts'
import type { Part } from '../../what-if/options.ts'
import { wrongUsage } from '../command-error.ts'
import { withLiteralBackslashes } from '../configuration/client/client-properties.ts'
import { readConfiguration } from '../configuration/configured.ts'
import { readPropertiesFile } from '../configuration/properties-file.ts'
import type { GivenSettings } from '../configuration/source.ts'

export interface SettingFlags {
  readonly config?: string
  readonly set?: Readonly<Record<string, string>>
  readonly topicSet?: Readonly<Record<string, string>>
  readonly producer?: readonly string[]
  readonly consumer?: readonly string[]
}

export type SettingsByPart = Readonly<Record<Part, GivenSettings>>

/** Kafka's names have dots, and those of kafkajs are in camel case. */
const NAME = /^[A-Za-z][\w.-]*$/
const USUAL_NAME = /^([a-z]+(\.[a-z\d]+)+|acks|retries|listeners)$/

/** @throws {CommandError} */
export function settingsIn({
  config,
  set = {},
  topicSet = {},
  producer = [],
  consumer = [],
}: SettingFlags): SettingsByPart {
  return {
    settings: merged([config === undefined ? {} : checked(config, readConfiguration(config)), typed('--set', set)]),
    topicSettings: typed('--topic-set', topicSet),
    producer: merged(producer.map((text) => ofClient('producer', text))),
    consumer: merged(consumer.map((text) => ofClient('consumer', text))),
  }
}

/** The files among the values of the options. */
export function filesIn({ config, producer = [], consumer = [] }: SettingFlags): readonly string[] {
  return [...(config === undefined ? [] : [config]), ...[...producer, ...consumer].filter(isPath)]
}

/** A later setting replaces an earlier one and comes after it, because the last of several aliases counts. */
export function merged(sources: readonly GivenSettings[]): GivenSettings {
  const all = new Map<string, GivenSettings[string]>()
  for (const [name, setting] of sources.flatMap((source) => Object.entries(source))) {
    all.delete(name)
    all.set(name, setting)
  }
  return Object.fromEntries(all)
}

function isPath(text: string): boolean {
  return !text.includes('=') || existsSync(text)
}

function ofClient(role: 'producer' | 'consumer', text: string): GivenSettings {
  const at = text.indexOf('=')
  if (!isPath(text)) return typed(`--${role}`, { [text.slice(0, at)]: text.slice(at + 1) })
  return checked(text, readPropertiesFile(text, `${role}.properties, or KEY=VALUE`, withLiteralBackslashes))
}

function typed(option: string, values: Readonly<Record<string, string>>): GivenSettings {
  secrets.learnSettings(values)
  const settings = Object.entries(values).map(([name, value]) => [name.trim(), { value, at: option }] as const)
  if (settings.every(([name]) => NAME.test(name))) return Object.fromEntries(settings)
  throw wrongUsage(`${option} takes KEY=VALUE, and a name has only letters, digits, dots and dashes`)
}

/** Almost any text parses as properties. The line is not quoted, because it may be the rest of a password. */
function checked(path: string, settings: GivenSettings): GivenSettings {
  const entries = Object.entries(settings)
  if (entries.length === 0)
    throw wrongUsage(printable(`${path} has no settings; give another file, or omit it for the defaults`))
  for (const [index, [name, { value, at }]] of entries.entries()) {
    const [earlier = '', before] = entries[index - 1] ?? []
    const isSuspect = !/[^=]/.test(value) || (isSecretName(earlier) && before!.value === '')
    if (value.startsWith('|'))
      throw wrongUsage(
        printable(`${at}: that is not KEY=VALUE. Remove the container's name and the | before each line`),
      )
    if (NAME.test(name) && (USUAL_NAME.test(name) || !isSuspect) && secrets.hide(name) === name) continue
    const why = 'YAML and JSON are not read, and a value continues only after a backslash'
    throw wrongUsage(printable(`${at}: that is not KEY=VALUE. ${why}`))
  }
  return settings
}
