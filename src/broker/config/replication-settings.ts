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
    doc: 'How long a follower may lack records of its leader before it leaves the ISR.',
  },
  'replica.fetch.wait.max.ms': {
    type: 'int',
    default: 500,
    min: 1,
    doc: 'How long a leader holds the fetch of a follower for which it has nothing new.',
  },
  'replica.fetch.min.bytes': {
    type: 'int',
    default: 1,
    min: 0,
    doc: 'Bytes that a leader waits for before it answers the fetch of a follower.',
  },
  'replica.fetch.max.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 0,
    doc: 'The most bytes of one partition that a follower asks for at once; a larger batch is still returned.',
  },
  'replica.fetch.response.max.bytes': {
    type: 'int',
    default: 10_485_760,
    min: 0,
    doc: 'The most bytes that a follower asks for at once.',
  },
  'replica.fetch.backoff.ms': {
    type: 'int',
    default: 1_000,
    min: 0,
    doc: 'How long a follower leaves a partition alone after its fetch has failed.',
  },
  'replica.socket.timeout.ms': {
    type: 'int',
    default: 30_000,
    min: 1,
    doc: 'How long a follower waits for the answer of its leader, beyond what the leader may hold it.',
  },
  'leader.replication.throttled.rate': {
    type: 'long',
    default: Number.MAX_SAFE_INTEGER,
    defaultIsUntold: true,
    isToldOnlyWhereSet: true,
    min: 0,
    doc: 'Bytes a second that a leader sends of the replicas which its topics name in leader.replication.throttled.replicas.',
  },
  'follower.replication.throttled.rate': {
    type: 'long',
    default: Number.MAX_SAFE_INTEGER,
    defaultIsUntold: true,
    isToldOnlyWhereSet: true,
    min: 0,
    doc: 'Bytes a second that a follower takes of the replicas which its topics name in follower.replication.throttled.replicas.',
  },
  'replica.selector.class': {
    type: 'string',
    default: '',
    defaultIsUntold: true,
    oneOf: ['', RACK_AWARE_SELECTOR],
    doc: 'Which replica a leader sends consumers to: one in their rack, or, where this is empty, none but itself.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
