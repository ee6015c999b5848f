/** The settings for a broker's registration, heartbeats and session. Part of `brokerSettings`. */

import type { Setting } from './setting.ts'

/** Kafka's names and defaults. */
export const membershipSettings = {
  'broker.heartbeat.interval.ms': {
    type: 'int',
    default: 2000,
    min: 1,
    doc: 'Time between two heartbeats of a broker to the controller.',
  },
  'broker.session.timeout.ms': {
    type: 'int',
    default: 9000,
    min: 1,
    doc: 'How long a broker may go without a heartbeat before the controller fences it.',
  },
  'controlled.shutdown.enable': {
    type: 'boolean',
    default: true,
    doc: 'Whether a stopping broker hands over its partitions. Otherwise they are unavailable until its session expires.',
  },
  'cordoned.log.dirs': {
    type: 'list',
    default: '',
    doc: 'The absolute path of the data directory, or `*`, to give this broker no new replicas. Needs metadata.version 4.3.',
  },
  'initial.broker.registration.timeout.ms': {
    type: 'int',
    default: 60_000,
    min: 1,
    doc: 'How long a starting broker tries to register with the controller before it exits.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
