/**
 * Kafka's default values of the settings on which its guarantees rest. They are stated here again, because a model that read the
 * broker's tables would share their mistakes. Source: Kafka documentation, Broker Configs and Topic Configs.
 */

export const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
export const DAY_MS = 24 * HOUR_MS

export const brokerDefaults = {
  'auto.create.topics.enable': true,
  'auto.leader.rebalance.enable': true,
  'connections.max.idle.ms': 10 * MINUTE_MS,
  'controlled.shutdown.enable': true,
  'default.replication.factor': 1,
  'delete.topic.enable': true,
  'group.consumer.heartbeat.interval.ms': 5000,
  'group.consumer.session.timeout.ms': 45_000,
  'group.max.session.timeout.ms': 30 * MINUTE_MS,
  'group.min.session.timeout.ms': 6000,
  'group.share.delivery.count.limit': 5,
  'group.share.record.lock.duration.ms': 30_000,
  'group.share.session.timeout.ms': 45_000,
  'log.retention.check.interval.ms': 5 * MINUTE_MS,
  'num.partitions': 1,
  'offsets.commit.timeout.ms': 5000,
  'offsets.retention.check.interval.ms': 10 * MINUTE_MS,
  'offsets.retention.minutes': 7 * 24 * 60,
  'producer.id.expiration.ms': DAY_MS,
  'replica.fetch.max.bytes': 2 ** 20,
  'replica.fetch.wait.max.ms': 500,
  'replica.socket.timeout.ms': 30_000,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 10_000,
  'transaction.max.timeout.ms': 15 * MINUTE_MS,
  'transaction.partition.verification.enable': true,
  'transaction.remove.expired.transaction.cleanup.interval.ms': HOUR_MS,
  'transactional.id.expiration.ms': 7 * DAY_MS,
} as const

/** Kafka does not describe this one. */
export const PRODUCER_CHECK_MS = 10 * MINUTE_MS

export interface InheritedSetting {
  /** The broker setting that applies unless the topic has a value. */
  readonly synonym: string
  readonly default: string | number | boolean
  /** Valid values, in any combination with those of the other settings. */
  readonly others: readonly (string | number | boolean)[]
}

export const inheritedSettings = {
  'retention.ms': { synonym: 'log.retention.ms', default: 7 * DAY_MS, others: [-1, HOUR_MS, 30 * DAY_MS] },
  'retention.bytes': { synonym: 'log.retention.bytes', default: -1, others: [0, 1000, 2 ** 32] },
  'segment.ms': { synonym: 'log.roll.ms', default: 7 * DAY_MS, others: [HOUR_MS, 30 * DAY_MS] },
  'segment.bytes': { synonym: 'log.segment.bytes', default: 2 ** 30, others: [2 ** 20, 2 ** 21] },
  'max.message.bytes': { synonym: 'message.max.bytes', default: 2 ** 20 + 12, others: [1000, 2000] },
  'cleanup.policy': { synonym: 'log.cleanup.policy', default: 'delete', others: ['compact', 'compact,delete'] },
  'delete.retention.ms': { synonym: 'log.cleaner.delete.retention.ms', default: DAY_MS, others: [0, HOUR_MS] },
  'min.compaction.lag.ms': { synonym: 'log.cleaner.min.compaction.lag.ms', default: 0, others: [1000, HOUR_MS] },
  'min.cleanable.dirty.ratio': { synonym: 'log.cleaner.min.cleanable.ratio', default: 0.5, others: [0.1, 0.9] },
  'file.delete.delay.ms': { synonym: 'log.segment.delete.delay.ms', default: MINUTE_MS, others: [0, 1000] },
  'compression.type': { synonym: 'compression.type', default: 'producer', others: ['gzip', 'uncompressed'] },
  'message.timestamp.type': { synonym: 'log.message.timestamp.type', default: 'CreateTime', others: ['LogAppendTime'] },
  'message.timestamp.after.max.ms': { synonym: 'log.message.timestamp.after.max.ms', default: HOUR_MS, others: [0, 1] },
  'unclean.leader.election.enable': { synonym: 'unclean.leader.election.enable', default: false, others: [true] },
} as const satisfies Record<string, InheritedSetting>
