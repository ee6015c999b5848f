/** The internal topics in which coordinators store their state. A new kind of coordinator adds one entry. */

import type { BrokerSettingName } from '../config/broker-setting-table.ts'

type TopicSetting<Suffix extends string> = Extract<BrokerSettingName, `offsets.topic.${Suffix}`>

/** An internal topic, and the broker settings that configure it. */
export interface InternalTopicKind {
  readonly name: string
  /** What it stores, as a plural noun for log lines. */
  readonly stores: string
  readonly partitions: TopicSetting<'num.partitions'>
  readonly replicationFactor: TopicSetting<'replication.factor'>
  readonly segmentBytes: TopicSetting<'segment.bytes'>
}

export const internalTopics = {
  offsets: {
    name: '__consumer_offsets',
    stores: 'groups',
    partitions: 'offsets.topic.num.partitions',
    replicationFactor: 'offsets.topic.replication.factor',
    segmentBytes: 'offsets.topic.segment.bytes',
  },
} as const satisfies Readonly<Record<string, InternalTopicKind>>

export const OFFSETS_TOPIC = internalTopics.offsets.name
