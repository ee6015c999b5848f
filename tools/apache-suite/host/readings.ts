/** What the adapter's views read from a node. Each value comes from the component that acts on it. */

import type { MonitoredNode } from '../../../src/broker/broker.ts'
import type { BrokerSettings } from '../../../src/broker/config/broker-settings.ts'
import { type DescribedSetting, describeBroker } from '../../../src/broker/config/describe-settings.ts'
import {
  type GroupResourceSettingName,
  groupResourceSettings,
  groupSettingValue,
} from '../../../src/broker/config/group-resource-settings.ts'
import type { QuotaKey } from '../../../src/broker/config/quota-settings.ts'
import { settingText } from '../../../src/broker/config/setting.ts'
import { type LogConfig, logConfigOf, topicSettings } from '../../../src/broker/config/topic-settings.ts'
import { encodeMetadataRecord } from '../../../src/protocol/metadata-records/table.ts'

const GROUP_RESOURCE = 32
/** Kafka's numbers for the dynamic settings of one broker, and of all. */
const DYNAMIC_SOURCES = [2, 3]

/** Tests ask for a broker's settings thousands of times. */
const descriptions = new WeakMap<BrokerSettings, readonly DescribedSetting[] | undefined>()

export const readings = {
  status: ({ image, quorum, controller, lifecycle, place, counters }: MonitoredNode) => ({
    appliedEnd: image.endOffset,
    logEnd: quorum.logEndOffset,
    leader: quorum.leader,
    kraftVersion: place.isDynamic ? 1 : 0,
    connections: counters.openConnections.size,
    isActive: controller.isActive,
    brokerEpoch: lifecycle.epoch,
  }),

  /** The image as the records of a snapshot. Returns undefined if the caller's copy is current. */
  image({ image }: MonitoredNode, knownEnd: number) {
    if (image.endOffset === knownEnd) return undefined
    const { endOffset, epoch, records } = image.freeze()
    const encoded = [...records()].map((record) => Buffer.from(encodeMetadataRecord(record)).toString('base64'))
    return { endOffset, epoch, records: encoded }
  },

  dynamicSettings: ({ settings }: MonitoredNode) =>
    valuesOf(described(settings).filter(({ source }) => DYNAMIC_SOURCES.includes(source))),

  setting: ({ settings }: MonitoredNode, name: string) => valuesOf(described(settings))[name],

  /** Returns undefined for a group without settings of its own. */
  groupSettings({ settings, image }: MonitoredNode, group: string) {
    const own = image.settings(GROUP_RESOURCE, group)
    const applied = groupResourceSettings().filter(({ name }) => own.has(name))
    const values = applied.map(({ name }) => [name, groupSettingValue(settings, own, name as GroupResourceSettingName)])
    return own.size === 0 ? undefined : Object.fromEntries(values)
  },

  defaultLogSettings: ({ settings }: MonitoredNode) => settingsOf(logConfigOf(settings, new Map())),

  replica({ partitions, image }: MonitoredNode, topic: string, index: number) {
    const partition = partitions.get(topic, index)
    if (partition === undefined) return undefined
    const { isLeader, leaderEpoch, highWatermark, log } = partition
    return {
      isLeader,
      leaderEpoch,
      highWatermark,
      logStartOffset: log.startOffset,
      logEndOffset: log.endOffset,
      segments: log.segments.map(({ baseOffset, bytes }) => ({ baseOffset, bytes })),
      settings: settingsOf(log.config),
      overridden: [...image.topicSettings(topic).keys()],
    }
  },

  /** Runs the periodic task now, for a test that then reads its file. */
  checkpointHighWatermarks: ({ partitions }: MonitoredNode) =>
    new Promise<void>((resolve, reject) => {
      partitions.checkpointHighWatermarks((error) => (error === undefined ? resolve() : reject(error)))
    }),

  quota: ({ quotas }: MonitoredNode, key: QuotaKey, user: string, clientId: string) =>
    quotas.quotaOf(key, user, clientId)?.perSecond,

  connectionRate: ({ addressQuotas }: MonitoredNode, host: string) => addressQuotas.rateOf(host),

  meters: ({ counters, authenticator }: MonitoredNode) => ({
    authentications: authenticator.counts,
    uncleanElections: counters.uncleanElections,
  }),
}

function described(settings: BrokerSettings): readonly DescribedSetting[] {
  if (!descriptions.has(settings)) settings.onChanged(() => descriptions.set(settings, undefined))
  const description = descriptions.get(settings) ?? describeBroker(settings)
  descriptions.set(settings, description)
  return description
}

function valuesOf(settings: readonly { name: string; value: string | null }[]): Record<string, string> {
  return Object.fromEntries(settings.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])))
}

function settingsOf(config: LogConfig): Record<string, string> {
  return valuesOf(
    topicSettings().map((setting) => ({
      name: setting.name,
      value:
        setting.field === undefined || setting.isHiddenUnlessSet ? null : settingText(setting, config[setting.field]),
    })),
  )
}
