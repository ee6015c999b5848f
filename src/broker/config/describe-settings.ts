/**
 * Settings as DescribeConfigs reports them: the value, its source, the values that it overrides (synonyms), the type,
 * the documentation, and whether it is read-only. The numbers are Kafka's `ConfigSource` and `ConfigType`.
 */

import { type BrokerSettingName, brokerSettings } from './broker-setting-table.ts'
import type { BrokerSettings } from './broker-settings.ts'
import { subscriptionSettings } from './client-metrics-settings.ts'
import { type GroupResourceSetting, groupResourceSettings } from './group-resource-settings.ts'
import { groupSettingsWithoutEffect } from './group-settings-without-effect.ts'
import { inJavaOrder } from './java-order.ts'
import { generalName } from './per-listener.ts'
import { parseSetting, type Setting, type SettingType, settingText } from './setting.ts'
import { settingAliases } from './setting-aliases.ts'
import { catalogSetting, settingCatalog } from './setting-catalog.ts'
import { topicSettings } from './topic-settings.ts'
import { topicSettingsWithoutEffect } from './topic-settings-without-effect.ts'
import { updateMode } from './update-modes.ts'

/** Dynamic: 1 topic, 2 this broker, 3 all brokers, 6 logger, 7 client metrics, 8 group. Otherwise: 4 static, 5 default. */
export type SettingSource = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8

export interface SettingSynonym {
  readonly name: string
  /** Null for a secret. */
  readonly value: string | null
  readonly source: SettingSource
}

export interface DescribedSetting {
  readonly name: string
  /** Null for a secret, and if the setting is not set and Kafka reports no default for it. */
  readonly value: string | null
  readonly source: SettingSource
  readonly isReadOnly: boolean
  readonly isSensitive: boolean
  /** All values of the setting, in order of precedence. */
  readonly synonyms: readonly SettingSynonym[]
  /** Kafka's number: 0 unknown, 1 boolean, 2 string, 3 int, 4 short, 5 long, 6 double, 7 list, 8 class, 9 password. */
  readonly type: number
  readonly doc: string
}

const TYPE_NUMBERS: Readonly<Record<SettingType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
}

const PASSWORD_TYPE = 9
/** The size of the table in which Kafka holds the settings of a topic. */
const TOPIC_BUCKETS = 64

/** Describes every setting of a topic. `own` holds the topic's overrides. */
export function describeTopic(broker: BrokerSettings, own: ReadonlyMap<string, string>): readonly DescribedSetting[] {
  const describe = (setting: Setting, inherited: readonly SettingSynonym[]) =>
    describeOverridable(setting, own, 1, inherited)
  const listed = topicSettings().filter(({ name, isHiddenUnlessSet }) => isHiddenUnlessSet !== true || own.has(name))
  const all = [
    ...listed.map((setting) =>
      describe(setting, setting.synonym === undefined ? [] : synonymsOf(broker, setting.synonym)),
    ),
    ...topicSettingsWithoutEffect.map(({ defaultFrom: name, ...setting }) =>
      describe(setting, name === undefined ? [] : writtenSynonyms(broker, name)),
    ),
  ]
  return inJavaOrder(all, ({ name }) => name, TOPIC_BUCKETS)
}

function defaultOf(setting: Setting): Omit<SettingSynonym, 'name'> {
  return { value: setting.isDefaultHidden === true ? null : settingText(setting, setting.default), source: 5 }
}

/** Describes every setting of a group. `own` holds the group's overrides. */
export function describeGroupResource(
  broker: BrokerSettings,
  own: ReadonlyMap<string, string>,
): readonly DescribedSetting[] {
  const all: readonly (Setting & Pick<GroupResourceSetting, 'synonym'>)[] = [
    ...groupResourceSettings(),
    ...groupSettingsWithoutEffect.filter(({ name, isHiddenUnlessSet }) => isHiddenUnlessSet !== true || own.has(name)),
  ]
  return all.map((setting) =>
    describeOverridable(setting, own, 8, setting.synonym === undefined ? [] : synonymsOf(broker, setting.synonym)),
  )
}

/** Describes a subscription to client metrics. */
export function describeSubscription(own: ReadonlyMap<string, string>): readonly DescribedSetting[] {
  return subscriptionSettings.map((setting) => describeOverridable(setting, own, 7, []))
}

/** Describes a setting of a topic, group or subscription, whose override has this source. */
function describeOverridable(
  setting: Setting,
  own: ReadonlyMap<string, string>,
  source: SettingSource,
  inherited: readonly SettingSynonym[],
): DescribedSetting {
  const { name } = setting
  const text = own.get(name)
  const synonyms = text === undefined ? inherited : [{ name, value: asParsed(setting, text), source }, ...inherited]
  // A setting without a broker synonym falls back to its own default.
  return described(setting, synonyms[0] ?? defaultOf(setting), synonyms, false)
}

/** Describes every broker setting of Kafka, and every other name that has a value. `keys` selects some, unless it is empty. */
export function describeBroker(
  broker: BrokerSettings,
  directory = '/',
  keys: readonly string[] = [],
): readonly DescribedSetting[] {
  const listed = [...settingCatalog.values()].flatMap(({ name, isHiddenUnlessSet }) => (isHiddenUnlessSet ? [] : name))
  const wanted = new Set(keys)
  const implied = new Map([
    ['log.dirs', directory],
    ...['node.id', 'broker.id'].flatMap((name) =>
      broker.isSet('node.id') ? [[name, String(broker.value('node.id'))] as const] : [],
    ),
  ])
  const names = [...new Set([...listed, ...broker.writtenNames()])]
  return names
    .filter((name) => wanted.size === 0 || wanted.has(name))
    .map((name) => {
      const synonyms = writtenSynonyms(broker, name)
      const value = implied.get(name)
      if (value === undefined) return describeWritten(name, synonyms)
      return describeWritten(name, [{ name, value, source: 4 }, ...synonyms.filter(({ source }) => source === 5)])
    })
}

/** Describes the dynamic defaults of the cluster. */
export function describeAllBrokers(ofCluster: ReadonlyMap<string, string>): readonly DescribedSetting[] {
  return [...ofCluster].map(([name, text]) => describeWritten(name, [synonymOf({ name, text, source: 3 })]))
}

export function describeLogger(name: string, level: string): DescribedSetting {
  return { name, value: level, source: 6, isReadOnly: false, isSensitive: false, synonyms: [], type: 0, doc: '' }
}

/** As in Kafka, a name with a listener's prefix is reported as read-only, even if it can be changed. */
function describeWritten(name: string, synonyms: readonly SettingSynonym[]): DescribedSetting {
  const setting = catalogSetting(name)
  const counting = synonyms[0] ?? { value: null, source: 5 }
  if (setting !== undefined) return described(setting, counting, synonyms, updateMode(name) === 'read-only')
  const doc = 'Has no effect, because Kafka has no such setting.'
  return { ...described({ name, type: 'string', default: '', doc, isSecret: true }, counting, synonyms, true), type: 0 }
}

/** Names for one value, in order of precedence. */
const UNITS: readonly (readonly string[])[] = [
  'log.retention.ms',
  'log.roll.ms',
  'log.roll.jitter.ms',
  'log.flush.interval.ms',
].map((primary) => [primary, ...settingAliases.flatMap(({ name, of }) => (of === primary ? name : []))])

/** The first value under this very name, and those that it overrides: also in other units, and without its listener's prefix. */
function writtenSynonyms(broker: BrokerSettings, name: string): readonly SettingSynonym[] {
  const general = generalName(name)
  const names = UNITS.find((units) => units.includes(name)) ?? (general === name ? [name] : [name, general])
  const defaults = names.flatMap((each) => {
    const setting = settingCatalog.get(each)
    return setting === undefined || setting.isDefaultHidden ? [] : { name: each, ...defaultOf(setting) }
  })
  const all = [...broker.texts(names).map(synonymOf), ...defaults]
  const first = all.findIndex((synonym) => synonym.name === name)
  return first < 0 ? [] : all.slice(first)
}

function synonymOf({ name, text, source }: { name: string; text: string; source: SettingSource }): SettingSynonym {
  const setting = catalogSetting(name)
  return { name, value: setting === undefined ? text : asParsed(setting, text), source }
}

function synonymsOf(broker: BrokerSettings, name: BrokerSettingName): readonly SettingSynonym[] {
  return broker
    .layers(name)
    .map(({ source, value }) => ({ name, value: settingText(brokerSettings[name], value), source }))
}

function described(
  { name, type, doc, isSecret = false }: Setting,
  { value, source }: Pick<DescribedSetting, 'value' | 'source'>,
  synonyms: readonly SettingSynonym[],
  isReadOnly: boolean,
): DescribedSetting {
  return {
    name,
    source,
    isReadOnly,
    isSensitive: isSecret,
    doc,
    value: isSecret ? null : value,
    synonyms: isSecret ? synonyms.map((each) => ({ ...each, value: null })) : synonyms,
    type: isSecret ? PASSWORD_TYPE : TYPE_NUMBERS[type],
  }
}

function asParsed(setting: Setting, text: string): string {
  const parsed = parseSetting(setting, text)
  return parsed.ok ? settingText(setting, parsed.value) : text
}
