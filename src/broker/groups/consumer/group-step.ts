/**
 * The types of the steps of a consumer group. A step reads the group and returns records to write, timers to set and a
 * response. The group changes only when the records are applied.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { GroupRecordInput } from '../../../protocol/group-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { Patterns } from '../../../world/patterns.ts'
import type { GroupChange, MemberTimeout } from '../../observe/group-events.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { GroupRules } from '../rules.ts'
import type { Assignment, TopicPartitions } from './assignment.ts'

/** The inputs of a step besides the group. */
export interface Surroundings {
  readonly rules: GroupRules
  readonly topics: TopicsOfCluster
  readonly patterns: Patterns
  /** Kafka's `group.consumer.assignors`. */
  readonly assignors: readonly string[]
  /** Kafka's `group.consumer.max.size`. */
  readonly sizeMax: number
  readonly heartbeatIntervalMs: number
  /** For members that use the consumer protocol. Classic members choose their own. */
  readonly sessionTimeoutMs: number
  readonly migration: Migration
  /** Whether a new target assignment must wait, so that it covers several changes. See `assignment-pace.ts`. */
  readonly defersAssignment: boolean
  /** Wall time, for the timestamps in records. */
  readonly nowMs: number
}

/** Whether groups that have members may be upgraded or downgraded. */
export interface Migration {
  readonly mayUpgrade: boolean
  readonly mayDowngrade: boolean
  /** Kafka's `group.max.size`, which a downgraded group must not exceed. */
  readonly classicSizeMax: number
}

/** The topics in the metadata image. */
export interface TopicsOfCluster {
  topic(name: string): { readonly id: Uuid; readonly partitions: { readonly length: number } } | undefined
  topicById(id: Uuid): { readonly name: string } | undefined
}

/**
 * A deadline of a member:
 * - `session`: for its next heartbeat.
 * - `rebalance`: for revoking partitions.
 * - `join`, `sync`: for the JoinGroup and SyncGroup of a classic member.
 *
 * Setting a timer restarts it, except for `join`, which runs from the first time the member was asked to rejoin.
 */
export interface GroupTimer {
  readonly kind: MemberTimeout
  readonly memberId: string
  /** Undefined cancels the timer. A timer that fires may no longer be relevant. */
  readonly delayMs: number | undefined
}

export interface HeartbeatAnswer {
  readonly error: ErrorCode
  readonly message: string | null
  readonly memberId: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** The member's assignment, or undefined if it already knows it. */
  readonly assignment: Assignment | undefined
}

/** A change to a group. */
export interface Change {
  /** Written in one batch. */
  readonly records: readonly GroupRecordInput[]
  /** The resulting classic group, if the records downgrade the group. */
  readonly classic?: ClassicGroup | undefined
  /** What to report if the records are written. */
  readonly reports?: readonly GroupChange[]
}

/** A change, and the response to send when it is committed. */
export interface Step<A = HeartbeatAnswer> extends Change {
  readonly timers: readonly GroupTimer[]
  readonly answer: A
}

/** A ConsumerGroupHeartbeat request. Null and −1 mean that a field has not changed, or in a join that it is not set. */
export interface Heartbeat {
  readonly memberId: string
  /** 0 to join, −1 to leave, −2 for a static member that leaves and intends to return. */
  readonly memberEpoch: number
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly topics: readonly string[] | null
  /** An empty string removes the pattern. */
  readonly pattern: string | null
  readonly assignor: string | null
  /** The partitions that the member reports as its own. */
  readonly owned: readonly TopicPartitions[] | null
  /** Whether the member may describe a topic. Patterns match only such topics. */
  readonly mayDescribe?: (topic: string) => boolean
}

/** A step that changes nothing and responds with an error. */
export function refused(error: ErrorCode, message: string | null = null): Step {
  const nobody = { memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: undefined }
  return { records: [], timers: [], answer: { error, message, ...nobody } }
}

export function accepted(memberId: string, memberEpoch: number): HeartbeatAnswer {
  const quiet = { heartbeatIntervalMs: 0, assignment: undefined }
  return { error: errorCode.NONE, message: null, memberId, memberEpoch, ...quiet }
}
