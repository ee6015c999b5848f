/** The faults of maintenance: what an operator does to a running cluster. */

import { integer, listOf, oneOf, optional, trueOrFalse } from '../../world/checks.ts'
import { type Entries, simulated } from '../entry.ts'
import { downMs, duration, fieldLimits, nameFor, nodeIds, text } from '../field.ts'

const partitions = integer(1, fieldLimits.partitions)
const replicas = integer(1, fieldLimits.nodes)

export const operatorEntries = {
  'preferred-election': {
    summary: 'preferred leaders are elected',
    details: 'It has an effect only after a leadership has moved (KIP-460).',
    targets: ['cluster'],
    fields: {},
    modes: { ...simulated, cluster: {} },
    brokersMin: 2,
  },
  'rolling-restart': {
    summary: 'nodes restart cleanly one after the other, as in an upgrade',
    details: 'Each stops `gapMs` after the previous one is back. In a plan, healing skips those that are left.',
    targets: ['cluster'],
    fields: { nodes: { ...nodeIds, shrinks: 'fewer-items' }, downMs, gapMs: duration },
    modes: { ...simulated, cluster: {} },
  },
  reassignment: {
    summary: 'a partition is moved, or its move is cancelled',
    details: '`nodes` has a broker for each replica; without it, the move is cancelled (KIP-455).',
    targets: ['cluster'],
    fields: { topic: text, partition: integer(0, fieldLimits.partitions - 1), nodes: optional(nodeIds) },
    modes: simulated,
  },
  throttle: {
    summary: 'the replication of a topic is throttled',
    details: 'This slows replicas that are out of sync, until healing (KIP-73).',
    targets: ['cluster'],
    fields: { topic: text, side: oneOf('leader', 'follower'), bytesPerSecond: integer(1) },
    modes: simulated,
  },
  'empty-topic': {
    summary: 'a topic without records is created or reconfigured',
    details: 'It is named `empty`, and allows unclean elections and moves to any number of brokers.',
    targets: ['cluster'],
    fields: { partitions, replicas, minInSync: replicas, isUnclean: trueOrFalse },
    modes: simulated,
  },
  'unclean-election': {
    summary: 'an unclean election is requested for a topic without records',
    details: 'It covers the first `partitions` of `empty`.',
    targets: ['cluster'],
    fields: { partitions },
    modes: simulated,
  },
  unregistration: {
    summary: 'a broker is unregistered',
    details: 'If it is running, it registers again (KIP-631). Declined if the workload has records.',
    targets: ['node'],
    fields: {},
    modes: simulated,
  },
  'voter-removal': {
    summary: 'a controller is removed from the voters',
    details: 'It needs a plan with `initialVoters`. Declined if lost disks could leave the others without a majority.',
    targets: ['node'],
    fields: {},
    modes: simulated,
  },
  'voter-addition': {
    summary: 'a controller is added to the voters',
    details: 'It needs a plan with `initialVoters`. If its former disk is a voter, that is removed first (KIP-853).',
    targets: ['node'],
    fields: {},
    modes: simulated,
  },
  'voter-move': {
    summary: 'a voter restarts on another port',
    details:
      'It needs a plan with `initialVoters`. Only a minority of the controllers ever moves, and only while the others are a majority.',
    targets: ['node'],
    fields: { downMs },
    modes: simulated,
  },
  'elr-switch': {
    summary: 'eligible leader replicas are enabled or disabled',
    details: 'Declined if the workload has records.',
    targets: ['cluster'],
    fields: { isEnabled: trueOrFalse },
    modes: simulated,
  },
  'transaction-version': {
    summary: 'the level of transaction.version changes',
    targets: ['cluster'],
    fields: { level: integer(0, 2) },
    modes: simulated,
  },
  'restored-backup': {
    summary: 'a backup is started on a spare machine',
    details: 'This copy of the metadata must start, or fail with the error for its defect. `at` selects a variant.',
    targets: ['node'],
    fields: { defect: nameFor('defect'), at: integer(0) },
    modes: simulated,
  },
  'restored-log': {
    summary: 'damaged copies of a partition are loaded on a spare machine',
    details: '`at` selects the partition. `src/sim/faults/backup` lists the defects of logs and backups.',
    targets: ['node'],
    fields: {
      defects: { ...listOf(nameFor('log-defect'), 100), shrinks: 'one-item' },
      at: integer(0),
    },
    modes: simulated,
  },
} as const satisfies Entries
