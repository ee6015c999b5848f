/** Settings of a member of a consumer group, with their defaults. Names are Kafka's, in camel case. */

import { assert } from '../../world/assert.ts'
import type { ConsumerOptions } from '../options.ts'
import type { AssignorName } from './assignors.ts'

export type GroupProtocol = 'classic' | 'consumer'

export interface GroupConsumerOptions extends ConsumerOptions {
  readonly groupId: string
  /** What the group reads; members of one group may read different topics. At least one, or a pattern. */
  readonly topics?: readonly string[]
  /**
   * Besides, it reads every topic whose whole name matches this, in RE2's syntax, also those that are created later: in the classic protocol after
   * `metadataMaxAgeMs` at the latest, else when the broker has looked. Default: none. Since 0.1.
   */
  readonly pattern?: string
  /**
   * `classic`: the members agree among themselves who reads what. `consumer`: the coordinator assigns, and only what moves is given up
   * (KIP-848; Kafka 4.0 and newer). A running group changes over member by member. Default `classic`. Since 0.1.
   */
  readonly protocol?: GroupProtocol
  /** Names a member that keeps its partitions while it restarts (KIP-345). Default: none. Since 0.1. */
  readonly groupInstanceId?: string
  /**
   * How partitions may be shared out, the preferred way first; the group takes one that all its members know. Partitions are
   * kept during a rebalance only where every one of these allows it. Classic protocol only. Default `['range', 'cooperative-sticky']`. Since 0.1.
   */
  readonly assignors?: readonly AssignorName[]
  /** How the coordinator shall assign: `uniform` or `range`. `consumer` protocol only. Default: as most members ask for. Since 0.1. */
  readonly remoteAssignor?: string
  /**
   * A member that is not heard of for so long is taken out of the group, in ms. Classic protocol only: in the other one the broker
   * decides. Default 45000. Since 0.1.
   */
  readonly sessionTimeoutMs?: number
  /** How often the member makes itself heard, in ms. Classic protocol only, likewise. Default 3000. Since 0.1. */
  readonly heartbeatIntervalMs?: number
  /** A member that does not poll for so long leaves the group, in ms. Default 300000. Since 0.1. */
  readonly maxPollIntervalMs?: number
  /** Where to begin in a partition without a committed offset. Default 'earliest' (Kafka: latest). Since 0.1. */
  readonly startAt?: 'earliest' | 'latest'
}

/** What of the options concerns membership, with nothing left open. */
export interface GroupSettings {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly pattern: string | null
  readonly groupInstanceId: string | null
  readonly protocol: GroupProtocol
  readonly assignors: readonly AssignorName[]
  readonly remoteAssignor: string | null
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly maxPollIntervalMs: number
  readonly startAt: 'earliest' | 'latest'
}

/** What the coordinator decides in the other protocol. */
const ofClassic = ['assignors', 'sessionTimeoutMs', 'heartbeatIntervalMs'] as const

/** Fills in the defaults, and holds what must go together. */
export function groupSettings(options: GroupConsumerOptions): GroupSettings {
  const { protocol = 'classic', remoteAssignor = null } = options
  const ofOther = protocol === 'classic' ? (['remoteAssignor'] as const) : ofClassic
  for (const name of ofOther) assert(options[name] === undefined, `${name} is not for the ${protocol} protocol`)
  const {
    groupId,
    topics = [],
    pattern = null,
    groupInstanceId = null,
    assignors = ['range', 'cooperative-sticky'],
  } = options
  const { sessionTimeoutMs = 45_000, heartbeatIntervalMs = 3000, maxPollIntervalMs = 300_000 } = options
  assert(typeof groupId === 'string' && groupId !== '', 'a group has a name, `groupId`')
  assert(topics.length > 0 || pattern !== null, 'a member reads at least one topic')
  assert(assignors.length > 0, 'partitions are shared out in at least one way')
  assert(heartbeatIntervalMs < sessionTimeoutMs, 'a member makes itself heard more often than it must')
  return {
    groupId,
    topics: [...new Set(topics)],
    pattern,
    groupInstanceId,
    protocol,
    assignors,
    remoteAssignor,
    sessionTimeoutMs,
    heartbeatIntervalMs,
    maxPollIntervalMs,
    startAt: options.startAt ?? 'earliest',
  }
}
