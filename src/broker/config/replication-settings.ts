/** The replication settings of followers and leaders. Part of `brokerSettings`. */

import type { Setting } from './setting.ts'

/** The only replica selector that ships with Kafka. */
export const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'

/** Kafka's names and defaults. */
export const replicationSettings = {
  'replica.lag.time.max.ms': {
    type: 'long',
    default: 30_000,
    min: 1,
    doc: 'How long a follower may lag behind its leader before it is removed from the ISR.',
  },
  'replica.fetch.wait.max.ms': {
    type: 'int',
    default: 500,
    min: 1,
    doc: 'How long a leader holds the fetch of a follower if there are no new records.',
  },
  'replica.fetch.min.bytes': {
    type: 'int',
    default: 1,
    min: 0,
    doc: 'How many bytes a leader waits for before it responds to the fetch of a follower.',
  },
  'replica.fetch.max.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 0,
    doc: 'The maximum bytes per partition that a follower fetches at once. A larger batch is still returned.',
  },
  'replica.fetch.response.max.bytes': {
    type: 'int',
    default: 10_485_760,
    min: 0,
    doc: 'The maximum bytes that a follower fetches at once.',
  },
  'replica.fetch.backoff.ms': {
    type: 'int',
    default: 1_000,
    min: 0,
    doc: 'How long a follower waits before it fetches a partition again after an error.',
  },
  'replica.socket.timeout.ms': {
    type: 'int',
    default: 30_000,
    min: 1,
    doc: 'How long a follower waits for a response, in addition to replica.fetch.wait.max.ms.',
  },
  'leader.replication.throttled.rate': {
    type: 'long',
    default: Number.MAX_SAFE_INTEGER,
    isDefaultHidden: true,
    isHiddenUnlessSet: true,
    min: 0,
    doc: 'The bytes per second that a leader sends for the replicas in leader.replication.throttled.replicas.',
  },
  'follower.replication.throttled.rate': {
    type: 'long',
    default: Number.MAX_SAFE_INTEGER,
    isDefaultHidden: true,
    isHiddenUnlessSet: true,
    min: 0,
    doc: 'The bytes per second that a follower fetches for the replicas in follower.replication.throttled.replicas.',
  },
  'replica.selector.class': {
    type: 'string',
    default: '',
    isDefaultHidden: true,
    oneOf: ['', RACK_AWARE_SELECTOR],
    doc: 'With the rack-aware selector, a leader redirects consumers to a replica in their rack. If empty, they read from the leader.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
