/** The settings for committed offsets and `__consumer_offsets`. Part of `brokerSettings`. */

import type { Setting } from './setting.ts'

/** Kafka's names and defaults. */
export const offsetsSettings = {
  'offsets.topic.num.partitions': {
    type: 'int',
    default: 50,
    min: 1,
    doc: 'Partitions of __consumer_offsets, when it is created.',
  },
  'offsets.topic.replication.factor': {
    type: 'short',
    default: 3,
    min: 1,
    doc: 'Replicas of __consumer_offsets. Its creation waits for that many brokers. If it is unset, fewer brokers are sufficient unless the broker is one of several voters.',
  },
  'offsets.topic.segment.bytes': {
    type: 'int',
    default: 104_857_600,
    min: 1,
    doc: 'segment.bytes of __consumer_offsets, when it is created.',
  },
  'offsets.topic.compression.codec': {
    type: 'int',
    default: 0,
    min: 0,
    max: 4,
    doc: 'The codec of the batches in __consumer_offsets: 0 for none, 1 for gzip, 2 for snappy, 3 for lz4, 4 for zstd.',
  },
  'offset.metadata.max.bytes': {
    type: 'int',
    default: 4096,
    doc: 'The longest metadata string that may be committed with an offset, in UTF-16 units.',
  },
  'offsets.retention.minutes': {
    type: 'int',
    default: 10_080,
    min: 1,
    doc: 'How long offsets are kept after their group has lost its last member or, without members, after they were committed.',
  },
  'offsets.retention.check.interval.ms': {
    type: 'long',
    default: 600_000,
    min: 1,
    doc: 'Time between checks for offsets to delete.',
  },
  'offsets.commit.timeout.ms': {
    type: 'int',
    default: 5000,
    min: 1,
    doc: 'How long an offset commit may take to reach all in-sync replicas before it fails.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
