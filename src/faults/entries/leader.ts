/** The faults of the leader of a partition, whichever broker that is. */

import { oneOf, optional } from '../../world/checks.ts'
import type { Entries } from '../entry.ts'
import { text } from '../field.ts'

/** The fewest brokers of which a majority survives the loss of one. */
export const FAILOVER_BROKERS = 3

const atLeader = { topic: optional(text), coordinator: optional(oneOf(true, false, 'transactions', 'shares')) } as const

export const leaderEntries = {
  failover: {
    summary: 'the leader crashes',
    details: 'It stays down until the next broker fault or the end of the run, unless `min.insync.replicas` needs it.',
    targets: ['leader'],
    fields: {},
    modes: { cluster: atLeader },
    brokersMin: FAILOVER_BROKERS,
  },
  'isolate-leader': {
    summary: 'the leader is cut off until another is elected',
    details: 'Clients still reach it, so it loses writes with acks=1.',
    targets: ['leader'],
    fields: {},
    modes: { cluster: atLeader },
    brokersMin: FAILOVER_BROKERS,
  },
  'move-leader': {
    summary: 'the leader shuts down cleanly and returns as a follower',
    targets: ['leader'],
    fields: {},
    modes: { cluster: atLeader },
    brokersMin: FAILOVER_BROKERS,
  },
} as const satisfies Entries
