/**
 * Settings of a single group (KIP-1043's resource GROUP), each with the broker settings that are its default and its bounds.
 *
 * Those of share groups and of streams groups are not served.
 */

import type { BrokerSettingName, BrokerSettings } from './broker-settings.ts'
import { parseSetting, type Setting } from './setting.ts'

/** The broker settings of this kind, all of them numbers. */
type Bound = Extract<BrokerSettingName, `group.consumer.${string}.ms`>

export type GroupResourceSettingName = 'consumer.session.timeout.ms' | 'consumer.heartbeat.interval.ms'

export interface GroupResourceSetting extends Setting {
  readonly name: GroupResourceSettingName
  readonly synonym: Bound
  readonly atLeast: Bound
  readonly atMost: Bound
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
    doc: 'How long a member of this group may be silent before it is removed.',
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
} as const satisfies Readonly<Record<GroupResourceSettingName, GroupResourceSetting>>

/** Every setting that a group can have. */
export function groupResourceSettings(): readonly GroupResourceSetting[] {
  return Object.values(table)
}

/** The value for a group, given what is set for it. */
export function groupResourceValue(
  broker: BrokerSettings,
  own: ReadonlyMap<string, string>,
  name: GroupResourceSettingName,
): number {
  const text = own.get(name)
  const parsed = text === undefined ? undefined : parseSetting(table[name], text)
  return parsed?.ok ? Number(parsed.value) : broker.value(table[name].synonym)
}

/** What is wrong with the settings that a group would have: they are out of the bounds that all groups have. */
export function groupResourceConflict(broker: BrokerSettings, own: ReadonlyMap<string, string>): string | undefined {
  for (const { name, atLeast, atMost } of groupResourceSettings()) {
    if (!own.has(name)) continue
    const value = groupResourceValue(broker, own, name)
    if (value < broker.value(atLeast)) return `${name} must be greater than or equal to ${atLeast}`
    if (value > broker.value(atMost)) return `${name} must be less than or equal to ${atMost}`
  }
  return undefined
}
