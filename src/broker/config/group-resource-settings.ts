/**
 * The settings of a single group (the config resource GROUP, KIP-848). Broker settings give each number its default and its
 * bounds. Settings of streams groups are not supported.
 */

import type { BrokerSettingName } from './broker-setting-table.ts'
import type { BrokerSettings } from './broker-settings.ts'
import { parseSetting, type Setting, type SettingValue } from './setting.ts'
import { sharePartitionOverrides } from './share-partition-settings.ts'

/** The broker settings that serve as defaults and bounds. All are numbers. */
type Bound = Extract<
  BrokerSettingName,
  `group.consumer.${string}.ms` | `group.share.${string}.${'ms' | 'limit' | 'locks'}`
>

export type GroupResourceSettingName =
  | keyof typeof sharePartitionOverrides
  | `${'consumer' | 'share'}.${'session.timeout' | 'heartbeat.interval'}.ms`

export interface GroupResourceSetting extends Setting {
  readonly name: GroupResourceSettingName
  readonly synonym?: Bound
  readonly atLeast?: Bound
  readonly atMost?: Bound
}

const table = {
  'consumer.session.timeout.ms': {
    name: 'consumer.session.timeout.ms',
    type: 'int',
    default: 45_000,
    min: 1,
    synonym: 'group.consumer.session.timeout.ms',
    atLeast: 'group.consumer.min.session.timeout.ms',
    atMost: 'group.consumer.max.session.timeout.ms',
    doc: 'How long a member of this group may go without a heartbeat before it is removed.',
  },
  'consumer.heartbeat.interval.ms': {
    name: 'consumer.heartbeat.interval.ms',
    type: 'int',
    default: 5000,
    min: 1,
    synonym: 'group.consumer.heartbeat.interval.ms',
    atLeast: 'group.consumer.min.heartbeat.interval.ms',
    atMost: 'group.consumer.max.heartbeat.interval.ms',
    doc: 'How often members of this group send heartbeats.',
  },
  'share.session.timeout.ms': {
    name: 'share.session.timeout.ms',
    type: 'int',
    default: 45_000,
    min: 1,
    synonym: 'group.share.session.timeout.ms',
    atLeast: 'group.share.min.session.timeout.ms',
    atMost: 'group.share.max.session.timeout.ms',
    doc: 'How long a member of this share group may go without a heartbeat before it is removed.',
  },
  'share.heartbeat.interval.ms': {
    name: 'share.heartbeat.interval.ms',
    type: 'int',
    default: 5000,
    min: 1,
    synonym: 'group.share.heartbeat.interval.ms',
    atLeast: 'group.share.min.heartbeat.interval.ms',
    atMost: 'group.share.max.heartbeat.interval.ms',
    doc: 'How often members of this share group send heartbeats.',
  },
  ...sharePartitionOverrides,
} as const satisfies Readonly<Record<GroupResourceSettingName, GroupResourceSetting>>

/** Every setting that a group can have. */
export function groupResourceSettings(): readonly GroupResourceSetting[] {
  return Object.values(table)
}

/** The effective value for a group. `own` holds the group's overrides. */
export function groupSettingValue(
  broker: BrokerSettings,
  own: ReadonlyMap<string, string>,
  name: GroupResourceSettingName,
): SettingValue {
  const setting: GroupResourceSetting = table[name]
  const text = own.get(name)
  const parsed = text === undefined ? undefined : parseSetting(setting, text)
  if (parsed?.ok) return parsed.value
  return setting.synonym === undefined ? setting.default : broker.value(setting.synonym)
}

/** As `groupSettingValue`, for a setting that is a number. */
export function groupResourceValue(...asked: Parameters<typeof groupSettingValue>): number {
  return Number(groupSettingValue(...asked))
}

/** Returns a message if an override is outside the bounds that the broker settings give. */
export function groupResourceConflict(broker: BrokerSettings, own: ReadonlyMap<string, string>): string | undefined {
  for (const { name, atLeast, atMost } of groupResourceSettings()) {
    if (!own.has(name) || atLeast === undefined || atMost === undefined) continue
    const value = groupResourceValue(broker, own, name)
    if (value < broker.value(atLeast)) return `${name} must be greater than or equal to ${atLeast}`
    if (value > broker.value(atMost)) return `${name} must be less than or equal to ${atMost}`
  }
  return undefined
}
