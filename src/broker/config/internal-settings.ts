/**
 * Limits that tests and simulations lower in order to reach them quickly. Operators do not need them. Part of `brokerSettings`.
 * They have the prefix of Kafka's internal settings, and DescribeConfigs lists them only if they are set.
 */

import type { Setting } from './setting.ts'

/** Kafka does not have these. */
export const internalSettings = {
  'internal.metadata.batch.records': {
    type: 'int',
    default: 500,
    min: 1,
    isHiddenUnlessSet: true,
    doc: 'The maximum number of metadata records in a batch. A larger change is a transaction of several batches (KIP-868), and other work runs between them.',
  },
  'internal.metadata.slice.partitions': {
    type: 'int',
    default: 40,
    min: 1,
    isHiddenUnlessSet: true,
    doc: 'How many partitions a broker updates at a time after a metadata change. Other work runs between the slices.',
  },
  'internal.fetch.piece.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 1,
    isHiddenUnlessSet: true,
    doc: 'A large fetch response is read in pieces of this size while the earlier pieces are being sent. Less than a quarter of this size is read before the response begins.',
  },
  'internal.disk.reserve.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 4096,
    isHiddenUnlessSet: true,
    doc: 'Disk space that is reserved so that a broker with a full disk can still apply retention, delete topics and records, and stop cleanly.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
