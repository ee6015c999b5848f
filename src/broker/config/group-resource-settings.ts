/**
 * The settings of a single group (the config resource GROUP, KIP-848). Broker settings give each number its default and its
 * bounds. Source: Kafka 4.4's `GroupConfig`.
 */

import type { BrokerSettingName } from './broker-setting-table.ts'
import type { BrokerSettings } from './broker-settings.ts'
import { DEAD_LETTER_TOPIC, groupSettingsWithoutEffect, NO_DEAD_LETTERS } from './group-settings-without-effect.ts'
import { parseSetting, type Setting, type SettingValue } from './setting.ts'
import { sharePartitionOverrides } from './share-partition-settings.ts'

/** The broker settings that serve as defaults and bounds. All are numbers. */
type Bound = Extract<
  BrokerSettingName,
  `group.consumer.${string}.ms` | `group.share.${string}.${'ms' | 'limit' | 'locks'}`
>

export type GroupResourceSettingName =
  | keyof typeof sharePartitionOverrides
  | `${'consumer' | 'share'}.${'session.timeout' | 'heartbeat.interval' | 'assignment.interval'}.ms`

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
  'consumer.assignment.interval.ms': {
    name: 'consumer.assignment.interval.ms',
    type: 'int',
    default: 1000,
    min: 0,
    synonym: 'group.consumer.assignment.interval.ms',
    atLeast: 'group.consumer.min.assignment.interval.ms',
    atMost: 'group.consumer.max.assignment.interval.ms',
    doc: 'The minimum time between two assignments of this group.',
  },
  'share.assignment.interval.ms': {
    name: 'share.assignment.interval.ms',
    type: 'int',
    default: 1000,
    min: 0,
    synonym: 'group.share.assignment.interval.ms',
    atLeast: 'group.share.min.assignment.interval.ms',
    atMost: 'group.share.max.assignment.interval.ms',
    doc: 'The minimum time between two assignments of this share group.',
  },
  ...sharePartitionOverrides,
} as const satisfies Readonly<Record<GroupResourceSettingName, GroupResourceSetting>>

/** Every group setting that has an effect. */
export function groupResourceSettings(): readonly GroupResourceSetting[] {
  return Object.values(table)
}

/** Returns undefined if Kafka has no group setting with this name. */
export function groupResourceSetting(name: string): Setting | undefined {
  return [...groupResourceSettings(), ...groupSettingsWithoutEffect].find((setting) => setting.name === name)
}

/** The effective value for a group. `own` holds the group's overrides. One that the broker's bounds no longer admit counts as the bound. */
export function groupSettingValue(
  broker: BrokerSettings,
  own: ReadonlyMap<string, string>,
  name: GroupResourceSettingName,
): SettingValue {
  const setting: GroupResourceSetting = table[name]
  const text = own.get(name)
  const parsed = text === undefined ? undefined : parseSetting(setting, text)
  if (!parsed?.ok) return setting.synonym === undefined ? setting.default : broker.value(setting.synonym)
  const { atLeast, atMost } = setting
  if (atLeast === undefined || atMost === undefined) return parsed.value
  return Math.min(Math.max(Number(parsed.value), broker.value(atLeast)), broker.value(atMost))
}

/** As `groupSettingValue`, for a setting that is a number. */
export function groupResourceValue(...asked: Parameters<typeof groupSettingValue>): number {
  return Number(groupSettingValue(...asked))
}

/** The assignment interval in ms, if the group or the broker sets one. */
export function assignmentIntervalOf(
  broker: BrokerSettings,
  own: ReadonlyMap<string, string>,
  type: 'consumer' | 'share',
): number | undefined {
  const name = `${type}.assignment.interval.ms` as const
  return own.has(name) || broker.isSet(`group.${name}`) ? groupResourceValue(broker, own, name) : undefined
}

/** Returns a message if an override is outside the bounds that the broker settings give, or contradicts another setting. */
export function groupResourceConflict(broker: BrokerSettings, own: ReadonlyMap<string, string>): string | undefined {
  for (const { name, atLeast, atMost } of groupResourceSettings()) {
    if (!own.has(name) || atLeast === undefined || atMost === undefined) continue
    const value = Number(own.get(name))
    const min = broker.value(atLeast)
    const max = broker.value(atMost)
    if (value < min || value > max) return `${name} must be in the range ${min} to ${max} inclusive.`
  }
  for (const type of ['consumer', 'share'] as const) {
    const session = `${type}.session.timeout.ms` as const
    const interval = `${type}.heartbeat.interval.ms` as const
    if (groupResourceValue(broker, own, session) <= groupResourceValue(broker, own, interval)) {
      return `${session} must be greater than ${interval}`
    }
  }
  return own.get(DEAD_LETTER_TOPIC)?.trim()
    ? `${DEAD_LETTER_TOPIC} must be empty, because ${NO_DEAD_LETTERS}`
    : undefined
}
