/**
 * Settings that no operator wants: bounds that are reached soon only where a test or a simulation makes them small. Part of
 * `brokerSettings`; their names begin as Kafka's own internal ones do, and DescribeConfigs tells them only where they are set.
 */

import type { Setting } from './setting.ts'

/** Not Kafka's. */
export const internalSettings = {
  'internal.metadata.batch.records': {
    type: 'int',
    default: 500,
    min: 1,
    isToldOnlyWhereSet: true,
    doc: 'Metadata records in one batch; a decision of more is a transaction of several (KIP-868), an event each, so that nothing else waits long.',
  },
  'internal.metadata.slice.partitions': {
    type: 'int',
    default: 40,
    min: 1,
    isToldOnlyWhereSet: true,
    doc: 'How many partitions a broker updates at a time after a metadata change. Other work runs between the slices.',
  },
  'internal.fetch.piece.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 1,
    isToldOnlyWhereSet: true,
    doc: 'Of what a consumer fetches so many bytes are read at a time, while those before them are on their way. Less than a quarter of that is read before the answer begins.',
  },
  'internal.disk.reserve.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 4096,
    isToldOnlyWhereSet: true,
    doc: 'Room that is kept for when the disk is full: to delete what retention does not keep, topics and records, and to stop cleanly.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
