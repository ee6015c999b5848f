/** The effective settings of one share group's partitions, from the group's overrides and the broker's defaults. */

import type { BrokerSettings } from './broker-settings.ts'
import { type GroupResourceSettingName, groupSettingValue } from './group-resource-settings.ts'
import { OFFSET_RESET } from './share-partition-settings.ts'

export interface QueueSettings {
  readonly lockMs: number
  readonly deliveryLimit: number
  readonly inFlightMax: number
  readonly allowsRenewal: boolean
  readonly reader: 'committed' | 'uncommitted'
  readonly reset: 'earliest' | 'latest' | { readonly durationMs: number }
}

/** `own` holds the group's overrides. */
export function queueSettingsOf(broker: BrokerSettings, own: ReadonlyMap<string, string>): QueueSettings {
  const value = (name: GroupResourceSettingName) => groupSettingValue(broker, own, name)
  return {
    lockMs: Number(value('share.record.lock.duration.ms')),
    deliveryLimit: Number(value('share.delivery.count.limit')),
    inFlightMax: Number(value('share.partition.max.record.locks')),
    allowsRenewal: value('share.renew.acknowledge.enable') === true,
    reader: value('share.isolation.level') === 'read_committed' ? 'committed' : 'uncommitted',
    reset: resetOf(String(value('share.auto.offset.reset'))),
  }
}

function resetOf(text: string): QueueSettings['reset'] {
  if (text === 'earliest' || text === 'latest') return text
  const [, days = 0, hours = 0, minutes = 0, seconds = 0] = OFFSET_RESET.exec(text)!
  const totalMinutes = (Number(days) * 24 + Number(hours)) * 60 + Number(minutes)
  return { durationMs: Math.round((totalMinutes * 60 + Number(seconds)) * 1000) }
}
