/** Settings of groups and their members. Part of `brokerSettings`. */

import type { Setting } from './setting.ts'

/** Kafka's names and defaults. */
export const groupSettings = {
  'group.min.session.timeout.ms': {
    type: 'int',
    default: 6000,
    doc: 'The shortest session that a member may ask for: how long it may be silent before it is removed.',
  },
  'group.max.session.timeout.ms': {
    type: 'int',
    default: 1_800_000,
    doc: 'The longest session that a member may ask for.',
  },
  'group.initial.rebalance.delay.ms': {
    type: 'int',
    default: 3000,
    doc: 'How long the first rebalance of a group waits for more members.',
  },
  'group.max.size': { type: 'int', default: 2_147_483_647, min: 1, doc: 'Members that a group may have.' },
  'group.consumer.session.timeout.ms': {
    type: 'int',
    default: 45_000,
    min: 1,
    doc: 'How long a member of a group of the new protocol may be silent before it is removed.',
  },
  'group.consumer.min.session.timeout.ms': {
    type: 'int',
    default: 45_000,
    min: 1,
    doc: 'The shortest session that can be set for a single group.',
  },
  'group.consumer.max.session.timeout.ms': {
    type: 'int',
    default: 60_000,
    min: 1,
    doc: 'The longest session that can be set for a single group.',
  },
  'group.consumer.heartbeat.interval.ms': {
    type: 'int',
    default: 5000,
    min: 1,
    doc: 'How often members of a group of the new protocol send heartbeats.',
  },
  'group.consumer.min.heartbeat.interval.ms': {
    type: 'int',
    default: 5000,
    min: 1,
    doc: 'The shortest interval between heartbeats that can be set for a single group.',
  },
  'group.consumer.max.heartbeat.interval.ms': {
    type: 'int',
    default: 15_000,
    min: 1,
    doc: 'The longest interval between heartbeats that can be set for a single group.',
  },
  'group.consumer.max.size': {
    type: 'int',
    default: 2_147_483_647,
    min: 1,
    doc: 'Members that a group of the new protocol may have.',
  },
  'group.consumer.migration.policy': {
    type: 'string',
    default: 'bidirectional',
    oneOf: ['bidirectional', 'upgrade', 'downgrade', 'disabled'],
    ignoresCase: true,
    doc: 'Whether groups with members change to the new protocol (upgrade), back to the classic one (downgrade), or both.',
  },
  'group.consumer.assignors': {
    type: 'list',
    default: 'uniform,range',
    oneOf: ['uniform', 'range'],
    doc: 'Assignors that members of the new protocol may ask for; the first is the default. Java classes are not supported.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
