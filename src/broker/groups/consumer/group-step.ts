/**
 * What all steps of a group of the new protocol are made of. A step looks at the group and says what is to be written, answered and
 * timed; the group changes by the records alone, once they are written.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { GroupRecordInput } from '../../../protocol/group-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { Patterns } from '../../../world/patterns.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { GroupRules } from '../rules.ts'
import type { Assignment, TopicPartitions } from './assignment.ts'

/** What a step looks at besides its group. */
export interface Surroundings {
  readonly rules: GroupRules
  readonly topics: TopicsOfCluster
  readonly patterns: Patterns
  /** Kafka's `group.consumer.assignors`. */
  readonly assignors: readonly string[]
  /** Kafka's `group.consumer.max.size`. */
  readonly sizeMax: number
  readonly heartbeatIntervalMs: number
  /** Of members of the new protocol; the others say how long theirs lasts. */
  readonly sessionTimeoutMs: number
  readonly migration: Migration
  /** Whether a new target assignment must wait, so that it covers several changes. See `assignment-pace.ts`. */
  readonly defersAssignment: boolean
  /** Wall time in ms, for what is on record. */
  readonly nowMs: number
}

/** Whether groups with members may change their protocol. */
export interface Migration {
  readonly mayUpgrade: boolean
  readonly mayDowngrade: boolean
  /** Kafka's `group.max.size`, for the classic group that one would become. */
  readonly classicSizeMax: number
}

/** The topics that there are, as the image of the cluster's metadata has them. */
export interface TopicsOfCluster {
  topic(name: string): { readonly id: Uuid; readonly partitions: { readonly length: number } } | undefined
  topicById(id: Uuid): { readonly name: string } | undefined
}

/**
 * - `session`: until when a member must be heard of.
 * - `rebalance`: until when it must have given back what it is to.
 * - `join`, `sync`: until when a member of the classic protocol must have joined again, and asked for its assignment.
 *
 * A later one of a member takes the place of the one before, but for `join`, whose time runs from when the member was told first.
 */
export interface GroupTimer {
  readonly kind: 'session' | 'rebalance' | 'join' | 'sync'
  readonly memberId: string
  /** Undefined: it is taken back. Otherwise what it was for may be over when it ends. */
  readonly delayMs: number | undefined
}

export interface HeartbeatAnswer {
  readonly error: ErrorCode
  readonly message: string | null
  readonly memberId: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** What the member has now; undefined where it knows that. */
  readonly assignment: Assignment | undefined
}

/** What becomes of a group. */
export interface Change {
  /** To be written in one batch. */
  readonly records: readonly GroupRecordInput[]
  /** The classic group that the records make of it; undefined where it goes on as it is. */
  readonly classic?: ClassicGroup | undefined
  /** Lines for the broker's log, if the records are written. */
  readonly lines?: readonly string[]
}

/** A change, and an answer that is given when it is committed. */
export interface Step<A = HeartbeatAnswer> extends Change {
  readonly timers: readonly GroupTimer[]
  readonly answer: A
}

/** A member's request, as ConsumerGroupHeartbeat has it: null and −1 mean that nothing has changed. */
export interface Heartbeat {
  readonly memberId: string
  /** 0 to join, −1 to leave, −2 for a static member that leaves and means to come back. */
  readonly memberEpoch: number
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly topics: readonly string[] | null
  /** Empty: it reads by no pattern any more. */
  readonly pattern: string | null
  readonly assignor: string | null
  /** What it has. */
  readonly owned: readonly TopicPartitions[] | null
}

/** Nothing changes, and the member is told why. */
export function refused(error: ErrorCode, message: string | null = null): Step {
  const nobody = { memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: undefined }
  return { records: [], timers: [], answer: { error, message, ...nobody } }
}

export function accepted(memberId: string, memberEpoch: number): HeartbeatAnswer {
  const quiet = { heartbeatIntervalMs: 0, assignment: undefined }
  return { error: errorCode.NONE, message: null, memberId, memberEpoch, ...quiet }
}
