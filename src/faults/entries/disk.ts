/** The faults of disks and files. */

import { integer, oneOf, optional, trueOrFalse } from '../../world/checks.ts'
import { BUSY_WAIT_MS } from '../../world/disk.ts'
import { atBroker, type Entries, simulated } from '../entry.ts'
import { downMs, duration, milliseconds, text } from '../field.ts'

export const diskEntries = {
  'slow-disk': {
    summary: 'the disk is slow',
    details: 'Every sync and read takes `byMs` longer.',
    targets: ['node'],
    fields: { byMs: milliseconds, forMs: duration },
    modes: { ...simulated, cluster: atBroker, benchmark: {} },
  },
  'slow-operation': {
    summary: 'one sync or read is slow',
    details: 'The process keeps running meanwhile.',
    targets: ['disk operation'],
    fields: { byMs: duration },
    modes: simulated,
  },
  'stalled-append': {
    summary: 'an append blocks the process',
    details: 'Without a `disk` trigger, it is a pause.',
    targets: ['disk operation', 'node'],
    fields: { forMs: duration },
    modes: simulated,
  },
  'full-disk': {
    summary: 'the disk is full',
    details:
      'Only `leftBytes` are free. With `outlastsHealing`, it stays full while the healed cluster recovers and its clients finish.',
    targets: ['node'],
    fields: { leftBytes: integer(0), forMs: duration, outlastsHealing: optional(trueOrFalse) },
    modes: simulated,
  },
  'no-space': {
    summary: 'the disk fills up during an operation',
    details: 'The operation fails.',
    targets: ['disk operation'],
    fields: { forMs: duration },
    modes: simulated,
  },
  'disk-error': {
    summary: 'a disk operation fails',
    details: 'A failed sync drops its dirty pages.',
    targets: ['disk operation'],
    fields: {},
    modes: simulated,
  },
  'torn-append': {
    summary: 'an append fails after a partial write',
    details: 'Any other operation just fails.',
    targets: ['disk operation'],
    fields: {},
    modes: simulated,
  },
  'busy-file': {
    summary: 'another program holds a file',
    details: 'A `create`, `rename` or `remove` is refused meanwhile, for at most as long as a broker waits.',
    targets: ['disk operation'],
    fields: { forMs: { ...duration, maximum: BUSY_WAIT_MS } },
    modes: simulated,
  },
  'damaged-download': {
    summary: 'a downloaded snapshot is damaged',
    details: 'The bit that `at` selects flips before the node verifies the file. Other files are not affected.',
    targets: ['disk operation'],
    fields: { at: integer(0) },
    modes: simulated,
  },
  'replaced-disk': {
    summary: 'a node starts on an empty disk',
    details: 'Declined unless the other nodes have its data.',
    targets: ['node'],
    fields: { downMs },
    modes: simulated,
  },
  'lost-logs': {
    summary: 'a voter restarts with its identity, but without its logs',
    details: 'It needs a plan with `initialVoters`, and is declined where `replaced-disk` would be.',
    targets: ['node'],
    fields: { downMs },
    modes: simulated,
  },
  'lost-disk': {
    summary: 'a node loses its disk permanently',
    details: 'It never returns.',
    targets: ['node'],
    fields: {},
    modes: simulated,
  },
  'wiped-disk': {
    summary: 'the disk is replaced by an empty one',
    details: 'Needs the profile `beyond-the-promise`.',
    targets: ['node'],
    fields: { downMs },
    modes: simulated,
  },
  rot: {
    summary: 'a bit on the disk flips',
    details:
      '`at` selects a file whose path contains `path`, and a byte of it. With `bytes`, that bit flips in so many bytes in a row. By default, only one node of a cluster has rot, and only in files that it could lose.',
    targets: ['node'],
    fields: { path: text, at: integer(0), bit: optional(integer(0, 7)), bytes: optional(integer(1)) },
    modes: simulated,
  },
  'damaged-batch': {
    summary: 'several bytes of a flushed batch are wrong',
    details:
      '`at` selects a batch that all other replicas have intact, if possible in a partition that is damaged on one of them. `prefers` narrows that to the `end` of a segment, or to a `marker`.',
    targets: ['node'],
    fields: { at: integer(0), bytes: integer(1), prefers: optional(oneOf('marker', 'end')) },
    modes: simulated,
  },
} as const satisfies Entries
