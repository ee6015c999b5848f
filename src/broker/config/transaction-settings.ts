/** The settings for transactions and `__transaction_state`. Part of `brokerSettings`. */

import type { Setting } from './setting.ts'

/** Kafka's names and defaults. */
export const transactionSettings = {
  'transaction.max.timeout.ms': {
    type: 'int',
    default: 900_000,
    min: 1,
    doc: 'The longest transaction timeout that a producer may request.',
  },
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': {
    type: 'int',
    default: 10_000,
    min: 1,
    doc: 'Time between checks for transactions that have timed out.',
  },
  'transactional.id.expiration.ms': {
    type: 'int',
    default: 604_800_000,
    min: 1,
    doc: 'How long a transactional id is kept after its last transaction.',
  },
  'transaction.remove.expired.transaction.cleanup.interval.ms': {
    type: 'int',
    default: 3_600_000,
    min: 1,
    doc: 'Time between checks for transactional ids to delete.',
  },
  'transaction.partition.verification.enable': {
    type: 'boolean',
    default: true,
    doc: 'Whether a leader asks the coordinator if a partition is part of a transaction before it appends to it (KIP-890).',
  },
  'add.partitions.to.txn.retry.backoff.ms': {
    type: 'int',
    default: 20,
    min: 1,
    doc: 'The pause before a leader tries again to add a partition to a transaction while the previous transaction is completing.',
  },
  'add.partitions.to.txn.retry.backoff.max.ms': {
    type: 'int',
    default: 100,
    min: 0,
    doc: 'How long a leader keeps trying to add a partition to a transaction.',
  },
  'transaction.state.log.num.partitions': {
    type: 'int',
    default: 50,
    min: 1,
    doc: 'Partitions of __transaction_state, when it is created.',
  },
  'transaction.state.log.replication.factor': {
    type: 'short',
    default: 3,
    min: 1,
    doc: 'Replicas of __transaction_state. Its creation waits for that many brokers. If it is unset, fewer brokers are sufficient unless the broker is one of several voters.',
  },
  'transaction.state.log.min.isr': {
    type: 'int',
    default: 2,
    min: 1,
    doc: 'min.insync.replicas of __transaction_state, when it is created. If it is unset, it is at most the number of replicas.',
  },
  'transaction.state.log.segment.bytes': {
    type: 'int',
    default: 104_857_600,
    min: 1,
    doc: 'segment.bytes of __transaction_state, when it is created.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
