/** The options of a group consumer, with their defaults. The names are Kafka's, in camel case. */

import { assert } from '../../world/assert.ts'
import type { ConsumerOptions } from '../options.ts'
import type { AssignorName } from './assignors.ts'

export type GroupProtocol = 'classic' | 'consumer'

/** The options of a member of a consumer group. */
export interface GroupConsumerOptions extends ConsumerOptions {
  readonly groupId: string
  /** The topics to subscribe to. Members of a group may subscribe to different ones. Required unless there is a pattern. */
  readonly topics?: readonly string[]
  /**
   * Also subscribes to every topic whose whole name matches this pattern, in RE2 syntax, except internal topics. A new
   * topic is found within `metadataMaxAgeMs` in the classic protocol, and at the broker's next refresh in the consumer
   * protocol. Default: none. Since 0.1.
   */
  readonly pattern?: string
  /**
   * `classic`: the leader of the group assigns partitions. `consumer`: the coordinator assigns, and members revoke only
   * the partitions that move (KIP-848; Kafka 4.0 and newer). A running group can switch one member at a time. Default
   * `classic`. Since 0.1.
   */
  readonly protocol?: GroupProtocol
  /** Makes the member static, so that it keeps its partitions across a restart (KIP-345). Default: none. Since 0.1. */
  readonly groupInstanceId?: string
  /**
   * The supported assignors in order of preference. The group picks one that all members support. The member keeps its
   * partitions during a rebalance only if all of these are cooperative. Classic protocol only. Default
   * `['range', 'cooperative-sticky']`. Since 0.1.
   */
  readonly assignors?: readonly AssignorName[]
  /**
   * The server-side assignor: `uniform` or `range`. Consumer protocol only. Default: the one that most members prefer.
   * Since 0.1.
   */
  readonly remoteAssignor?: string
  /**
   * The member is removed if it sends no heartbeat for this long, in ms. Classic protocol only; in the consumer
   * protocol the broker sets it. Default 45000. Since 0.1.
   */
  readonly sessionTimeoutMs?: number
  /** The time between heartbeats, in ms. Classic protocol only. Default 3000. Since 0.1. */
  readonly heartbeatIntervalMs?: number
  /** The member leaves the group if this much time passes between two polls, in ms. Default 300000. Since 0.1. */
  readonly maxPollIntervalMs?: number
  /** Where to start in a partition without a committed offset. Default 'earliest' (Kafka: latest). Since 0.1. */
  readonly startAt?: 'earliest' | 'latest'
}

/** The options that concern membership, with the defaults applied. */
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

/** Options that the coordinator controls in the consumer protocol. */
const ofClassic = ['assignors', 'sessionTimeoutMs', 'heartbeatIntervalMs'] as const

/** Applies the defaults and validates the options. */
export function groupSettings(options: GroupConsumerOptions): GroupSettings {
  const { protocol = 'classic', remoteAssignor = null } = options
  const ofOther = protocol === 'classic' ? (['remoteAssignor'] as const) : ofClassic
  for (const name of ofOther)
    assert(options[name] === undefined, `${name} cannot be used with the ${protocol} protocol`)
  const {
    groupId,
    topics = [],
    pattern = null,
    groupInstanceId = null,
    assignors = ['range', 'cooperative-sticky'],
  } = options
  const { sessionTimeoutMs = 45_000, heartbeatIntervalMs = 3000, maxPollIntervalMs = 300_000 } = options
  assert(typeof groupId === 'string' && groupId !== '', '`groupId` must be a string that is not empty')
  assert(topics.length > 0 || pattern !== null, 'a member needs at least one topic in `topics`, or a `pattern`')
  assert(assignors.length > 0, '`assignors` must name at least one assignor')
  assert(heartbeatIntervalMs < sessionTimeoutMs, '`heartbeatIntervalMs` must be less than `sessionTimeoutMs`')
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
