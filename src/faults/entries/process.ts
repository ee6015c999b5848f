/** The faults of processes, their machines and their clocks. */

import { type Check, integer, listOf, oneOf, optional } from '../../world/checks.ts'
import { atBroker, atProcess, atSignal, type Entries, simulated } from '../entry.ts'
import { downMs, duration, fieldLimits, milliseconds, nodeIds, text } from '../field.ts'

const moments = ['before', 'during', 'after'] as const
const when = optional({ ...oneOf(...moments), simulatedOnly: moments })
const minutes: Check<number> = { type: 'number', minimum: 0 }

export const processEntries = {
  'process-kill': {
    summary: 'the process is killed',
    details:
      'It restarts after `downMs`, except in a benchmark. With a `disk` trigger, `when` is relative to the operation, by default `after`.',
    targets: ['node', 'process'],
    fields: { downMs, when },
    modes: {
      ...simulated,
      cluster: { ...atBroker, afterMs: optional(milliseconds) },
      command: atSignal,
      benchmark: {},
    },
  },
  'power-loss': {
    summary: 'the power fails',
    details: 'Like `process-kill`, but unsynced data is kept, lost or torn at random.',
    targets: ['node'],
    fields: { downMs, when },
    modes: simulated,
    milder: 'process-kill',
  },
  'power-outage': {
    summary: 'the power of several nodes fails',
    targets: ['cluster'],
    fields: { nodes: { ...nodeIds, shrinks: 'fewer-items' }, downMs },
    modes: simulated,
  },
  'clean-restart': {
    summary: 'the process is restarted cleanly',
    details: 'It gets SIGTERM, and starts `downMs` after it has stopped.',
    targets: ['node', 'process'],
    fields: { downMs },
    modes: { ...simulated, cluster: atBroker, command: atSignal },
  },
  pause: {
    summary: 'the process is paused',
    details: 'Its connections stay open, as in a long garbage collection.',
    targets: ['node', 'process', 'client'],
    fields: { forMs: duration },
    modes: { ...simulated, cluster: atBroker, command: atSignal, benchmark: {} },
  },
  'hold-output': {
    summary: 'the Produce requests of a process are held, and lost when it is killed',
    details: 'The kill comes `forMs` after the first request to one of `topics`, by default to any topic.',
    targets: ['process'],
    fields: { forMs: duration, topics: optional(listOf(text, fieldLimits.partitions)) },
    modes: { command: atProcess },
  },
  'second-instance': {
    summary: 'one more instance of a process runs for a while',
    details: 'It then gets SIGTERM, as in a rolling deployment.',
    targets: ['process'],
    fields: { forMs: duration },
    modes: { application: {}, command: {} },
  },
  'clock-jump': {
    summary: 'the wall clock jumps',
    details: 'Healing corrects a clock that is behind.',
    targets: ['node'],
    fields: { byMs: integer(-fieldLimits.clockOffsetMs, fieldLimits.clockOffsetMs) },
    modes: simulated,
  },
  'time-passes': {
    summary: 'the wall clock of all brokers moves forward',
    details: 'Retention and expiry run, as with `cluster.advance`.',
    targets: ['cluster'],
    fields: { minutes },
    modes: { cluster: {} },
  },
  'failed-apply': {
    summary: 'metadata cannot be applied',
    details: 'This hits the next metadata record, or the next one of the type `of`.',
    targets: ['node'],
    fields: { to: oneOf('controller', 'image'), of: optional(text) },
    modes: simulated,
  },
} as const satisfies Entries
