/** The internal topics in which coordinators store their state. A new kind of coordinator adds one entry. */

import { OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTIONS_TOPIC } from '../../protocol/constants.ts'
import type { BrokerSettingName } from '../config/broker-setting-table.ts'

type TopicSetting<Suffix extends string> = Extract<
  BrokerSettingName,
  `${'offsets.topic' | 'transaction.state.log' | 'share.coordinator.state.topic'}.${Suffix}`
>

/** An internal topic, and the broker settings that configure it. */
export interface InternalTopicKind {
  readonly name: string
  /** What it stores, as a plural noun for log lines. */
  readonly stores: string
  readonly partitions: TopicSetting<'num.partitions'>
  readonly replicationFactor: TopicSetting<'replication.factor'>
  readonly segmentBytes: TopicSetting<'segment.bytes'>
  /** If set, the topic has its own `min.insync.replicas`, and nothing is appended below that minimum. */
  readonly minIsr?: TopicSetting<'min.isr'>
  /** The number of the codec that compresses its batches. */
  readonly codec?: 'offsets.topic.compression.codec'
  /** The topic's other settings. */
  readonly configs: Readonly<Record<string, string>>
  /** What happens if a partition is lost, as a clause for log lines. */
  readonly loss: string
}

export const internalTopics = {
  offsets: {
    name: OFFSETS_TOPIC,
    stores: 'groups',
    partitions: 'offsets.topic.num.partitions',
    replicationFactor: 'offsets.topic.replication.factor',
    segmentBytes: 'offsets.topic.segment.bytes',
    codec: 'offsets.topic.compression.codec',
    configs: { 'cleanup.policy': 'compact', 'compression.type': 'producer' },
    loss: 'its groups and offsets are lost',
  },
  transactions: {
    name: TRANSACTIONS_TOPIC,
    stores: 'transactions',
    partitions: 'transaction.state.log.num.partitions',
    replicationFactor: 'transaction.state.log.replication.factor',
    segmentBytes: 'transaction.state.log.segment.bytes',
    minIsr: 'transaction.state.log.min.isr',
    configs: {
      'cleanup.policy': 'compact',
      'compression.type': 'uncompressed',
      'unclean.leader.election.enable': 'false',
    },
    loss: 'its open transactions must be aborted with `samsa transactions abort`',
  },
  shareState: {
    name: SHARE_STATE_TOPIC,
    stores: 'share partitions',
    partitions: 'share.coordinator.state.topic.num.partitions',
    replicationFactor: 'share.coordinator.state.topic.replication.factor',
    segmentBytes: 'share.coordinator.state.topic.segment.bytes',
    minIsr: 'share.coordinator.state.topic.min.isr',
    // Compaction would lose updates, because those of a share partition have the same key.
    configs: { 'cleanup.policy': 'delete', 'compression.type': 'producer', 'retention.ms': '-1' },
    loss: 'the offsets of its share groups must be reset',
  },
} as const satisfies Readonly<Record<string, InternalTopicKind>>
