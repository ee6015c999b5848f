/** Settings of share partitions and share sessions, with Kafka's names and defaults. */

import type { Setting } from './setting.ts'

/** Part of `brokerSettings`. */
export const sharePartitionSettings = {
  'group.share.record.lock.duration.ms': {
    type: 'int',
    default: 30_000,
    min: 1000,
    max: 3_600_000,
    doc: 'How long a member of a share group holds a record before it is delivered again.',
  },
  'group.share.min.record.lock.duration.ms': {
    type: 'int',
    default: 15_000,
    min: 1000,
    max: 30_000,
    doc: 'The minimum lock duration that can be set for a single share group.',
  },
  'group.share.max.record.lock.duration.ms': {
    type: 'int',
    default: 60_000,
    min: 30_000,
    max: 3_600_000,
    doc: 'The maximum lock duration that can be set for a single share group.',
  },
  'group.share.delivery.count.limit': {
    type: 'int',
    default: 5,
    min: 2,
    max: 10,
    doc: 'How often a share group delivers a record before it archives it.',
  },
  'group.share.min.delivery.count.limit': {
    type: 'int',
    default: 2,
    min: 2,
    max: 5,
    doc: 'The minimum delivery limit that can be set for a single share group.',
  },
  'group.share.max.delivery.count.limit': {
    type: 'int',
    default: 10,
    min: 5,
    max: 25,
    doc: 'The maximum delivery limit that can be set for a single share group.',
  },
  'group.share.partition.max.record.locks': {
    type: 'int',
    default: 2000,
    min: 100,
    max: 10_000,
    doc: 'The most records of one partition that a share group has in flight.',
  },
  'group.share.min.partition.max.record.locks': {
    type: 'int',
    default: 100,
    min: 100,
    max: 2000,
    doc: 'The minimum limit on records in flight that can be set for a single share group.',
  },
  'group.share.max.partition.max.record.locks': {
    type: 'int',
    default: 4000,
    min: 2000,
    max: 10_000,
    doc: 'The maximum limit on records in flight that can be set for a single share group.',
  },
  'group.share.max.share.sessions': {
    type: 'int',
    default: 2000,
    min: 1,
    doc: 'The maximum number of share sessions on a broker.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>

/** Captures the days, hours, minutes and seconds of an ISO 8601 duration. */
export const OFFSET_RESET =
  /^(?:earliest|latest|by_duration:[Pp](?=.)(?:(\d+)[Dd])?(?:[Tt](?=.)(?:(\d+)[Hh])?(?:(\d+)[Mm])?(?:(\d+(?:\.\d{0,9})?)[Ss])?)?)$/

/** Part of the settings of a single group. */
export const sharePartitionOverrides = {
  'share.record.lock.duration.ms': {
    name: 'share.record.lock.duration.ms',
    type: 'int',
    default: 30_000,
    min: 1000,
    synonym: 'group.share.record.lock.duration.ms',
    atLeast: 'group.share.min.record.lock.duration.ms',
    atMost: 'group.share.max.record.lock.duration.ms',
    doc: sharePartitionSettings['group.share.record.lock.duration.ms'].doc,
  },
  'share.delivery.count.limit': {
    name: 'share.delivery.count.limit',
    type: 'int',
    default: 5,
    min: 2,
    synonym: 'group.share.delivery.count.limit',
    atLeast: 'group.share.min.delivery.count.limit',
    atMost: 'group.share.max.delivery.count.limit',
    doc: sharePartitionSettings['group.share.delivery.count.limit'].doc,
  },
  'share.partition.max.record.locks': {
    name: 'share.partition.max.record.locks',
    type: 'int',
    default: 2000,
    min: 100,
    synonym: 'group.share.partition.max.record.locks',
    atLeast: 'group.share.min.partition.max.record.locks',
    atMost: 'group.share.max.partition.max.record.locks',
    doc: sharePartitionSettings['group.share.partition.max.record.locks'].doc,
  },
  'share.renew.acknowledge.enable': {
    name: 'share.renew.acknowledge.enable',
    type: 'boolean',
    default: true,
    doc: 'Whether members of this share group may renew their locks.',
  },
  'share.isolation.level': {
    name: 'share.isolation.level',
    type: 'string',
    default: 'read_uncommitted',
    oneOf: ['read_committed', 'read_uncommitted'],
    doc: 'Whether this share group receives the records of open and aborted transactions.',
  },
  'share.auto.offset.reset': {
    name: 'share.auto.offset.reset',
    type: 'string',
    default: 'latest',
    each: OFFSET_RESET,
    doc: 'Where this share group starts in a partition: earliest, latest, or by_duration:PnDTnHnMnS before now.',
  },
} as const
