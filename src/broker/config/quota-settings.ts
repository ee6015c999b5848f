/** The keys of client quotas, the settings of their windows, and the limit on the rate of connections. */

import type { Setting } from './setting.ts'

/** Partitions that are created or deleted per second. The active controller enforces it (KIP-599). */
export const MUTATION_RATE = 'controller_mutation_rate'

/** The quotas that apply to a user, a client id, or both. */
export const QUOTA_KEYS = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', MUTATION_RATE] as const

export type QuotaKey = (typeof QUOTA_KEYS)[number]

/** The only quota of an IP address (KIP-612). */
export const CONNECTION_RATE = 'connection_creation_rate'

/** Kafka's names and defaults. Part of `brokerSettings`. */
export const quotaSettings = {
  'quota.window.num': {
    type: 'int',
    default: 11,
    min: 1,
    doc: 'The number of samples over which the rates of client quotas are measured.',
  },
  'quota.window.size.seconds': {
    type: 'int',
    default: 1,
    min: 1,
    doc: 'The duration of each sample of client quotas, and the longest throttle time for request_percentage and for a new connection.',
  },
  'controller.quota.window.num': {
    type: 'int',
    default: 11,
    min: 1,
    doc: 'How many samples of its controller_mutation_rate an idle client may use at once.',
  },
  'controller.quota.window.size.seconds': {
    type: 'int',
    default: 1,
    min: 1,
    doc: 'The duration of each sample of controller_mutation_rate.',
  },
  'max.connection.creation.rate': {
    type: 'int',
    default: 2 ** 31 - 1,
    min: 0,
    minAsked: 1,
    perListener: true,
    doc: 'The most new connections per second. Further ones wait in the backlog.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
