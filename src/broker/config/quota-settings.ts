/** The keys of client quotas, and the settings of the window over which they are measured. */

import type { Setting } from './setting.ts'

/** The quotas that brokers enforce. Each applies to a user, a client id, or both. */
export const QUOTA_KEYS = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage'] as const

export type QuotaKey = (typeof QUOTA_KEYS)[number]

/** Kafka's other quotas (KIP-599, KIP-612). They cannot be set. Existing ones are preserved and can be removed. */
export const MUTATION_RATE = 'controller_mutation_rate'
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
    doc: 'The duration of each sample of client quotas, and the longest throttle time for request_percentage.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
