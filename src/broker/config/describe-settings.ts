/**
 * Settings as DescribeConfigs reports them: the value, its source, the values that it overrides (synonyms), the type,
 * the documentation, and whether it is read-only. The numbers are Kafka's `ConfigSource` and `ConfigType`.
 */

import { type BrokerSettingName, brokerSettings } from './broker-setting-table.ts'
import { type BrokerSettings, brokerSetting } from './broker-settings.ts'
import { DYNAMIC_CLEANER_SETTINGS } from './cleaner-settings.ts'
import { type GroupResourceSetting, groupResourceSettings } from './group-resource-settings.ts'
import { groupSettingsWithoutEffect } from './group-settings-without-effect.ts'
import { parseSetting, type Setting, type SettingType, settingText } from './setting.ts'
import { topicSettings } from './topic-settings.ts'
import { topicSettingsWithoutEffect } from './topic-settings-without-effect.ts'

/** Dynamic: 1 topic, 2 this broker, 3 all brokers, 8 group. Otherwise: 4 static, 5 default. */
export type SettingSource = 1 | 2 | 3 | 4 | 5 | 8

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
  /** Kafka's number: 1 boolean, 2 string, 3 int, 4 short, 5 long, 6 double, 7 list, 8 class, 9 password. */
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

/** Describes every setting of a topic. `own` holds the topic's overrides. */
export function describeTopic(broker: BrokerSettings, own: ReadonlyMap<string, string>): readonly DescribedSetting[] {
  const describe = (setting: Setting, inherited: readonly SettingSynonym[]) =>
    describeOverridable(setting, own, 1, inherited)
  const listed = topicSettings().filter(({ name, isHiddenUnlessSet }) => isHiddenUnlessSet !== true || own.has(name))
  return [
    ...listed.map((setting) =>
      describe(setting, setting.synonym === undefined ? [] : synonymsOf(broker, setting.synonym)),
    ),
    ...topicSettingsWithoutEffect.map(({ defaultFrom: name, ...setting }) =>
      describe(setting, name === undefined ? [] : [{ name, ...defaultOf(setting) }]),
    ),
  ]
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

/** Describes a setting of a topic or a group, whose override has this source. */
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

/** Describes every setting of a broker. */
export function describeBroker(broker: BrokerSettings): readonly DescribedSetting[] {
  const listed = settingNames().filter((name) => brokerSetting(name)?.isHiddenUnlessSet !== true || broker.isSet(name))
  const general = listed.map((name) => {
    const synonyms = synonymsOf(broker, name)
    const counting = synonyms[0] ?? { value: null, source: 5 as const }
    return described(brokerSetting(name)!, counting, synonyms, isReportedReadOnly(name))
  })
  const ofListeners = broker.perListenerValues().map(({ setting, value }) => {
    const own = { name: setting.name, value: settingText(setting, value), source: 4 as const }
    return described(setting, own, [own], true)
  })
  return [...general, ...ofListeners]
}

/** Describes the dynamic defaults of the cluster. */
export function describeAllBrokers(ofCluster: ReadonlyMap<string, string>): readonly DescribedSetting[] {
  return [...ofCluster].flatMap(([name, text]) => {
    const setting = brokerSetting(name)
    if (setting === undefined) return []
    const own = { name, value: asParsed(setting, text), source: 3 as const }
    return [described(setting, own, [own], isReportedReadOnly(name))]
  })
}

/** The replication quotas. */
const QUOTAS: readonly string[] = [
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
] satisfies readonly BrokerSettingName[]

/** These are read at each use, so a dynamic change takes effect at once. */
const READ_AT_EACH_USE: readonly string[] = [
  'max.connection.creation.rate',
  'max.connections',
  'max.connections.per.ip',
  'max.connections.per.ip.overrides',
  'group.consumer.assignment.interval.ms',
  'group.share.assignment.interval.ms',
  'producer.id.expiration.ms',
  'transaction.partition.verification.enable',
] satisfies readonly BrokerSettingName[]

/** Whether a broker setting can be changed at runtime. */
export function isDynamic(name: string): boolean {
  return (
    [...QUOTAS, ...READ_AT_EACH_USE, ...DYNAMIC_CLEANER_SETTINGS, 'cordoned.log.dirs'].includes(name) ||
    topicSettings().some(({ synonym }) => synonym === name)
  )
}

/** Kafka reports quotas as read-only, although they can be changed at any time. */
function isReportedReadOnly(name: string): boolean {
  return QUOTAS.includes(name) || !isDynamic(name)
}

function settingNames(): readonly BrokerSettingName[] {
  return Object.keys(brokerSettings) as BrokerSettingName[]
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
