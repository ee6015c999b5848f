/**
 * A kind of group: classic, consumer (KIP-848), share, or simple (only offsets). Each shard has a table with one object of each kind,
 * which holds the shard's groups of that kind. Offsets, listing and deletion work through this interface.
 */

import type { ErrorCode } from '../../protocol/errors.ts'
import type { GroupRecordInput } from '../../protocol/group-records/table.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { GroupType } from '../observe/group-events.ts'

/** The sender of an OffsetCommit or TxnOffsetCommit. A client outside the group sends generation −1 and no member id. */
export interface Committer {
  readonly memberId: string
  readonly instanceId: string | null
  /** The member epoch in the consumer protocol. */
  readonly generation: number
  /** Whether the request version supports the consumer protocol. */
  readonly knowsEpochs: boolean
  readonly isTransactional: boolean
  /** The partitions whose offsets would be stored. */
  readonly partitions: readonly { readonly topicId: Uuid; readonly partition: number }[]
}

/** A group as ListGroups shows it. */
export interface GroupSummary {
  readonly groupType: GroupType
  readonly groupState: string
  readonly protocolType: string
}

/** The methods that take a group id require that `has` returns true for it, unless they say otherwise. */
export interface GroupKind {
  /** As in `Shard`. */
  started(): void
  stopped(): void
  check(): void
  has(groupId: string): boolean
  ids(): Iterable<string>
  summaryOf(groupId: string): GroupSummary
  /** The records that delete the group, except for its offsets. Returns undefined if it has members. */
  tombstonesOf(groupId: string): readonly GroupRecordInput[] | undefined
  /** The error for a commit to the group, if any. In a classic group, an accepted OffsetCommit also counts as a heartbeat. */
  commitProblem(groupId: string, committer: Committer): ErrorCode | undefined
  /** The error for deleting offsets of the group, if any. */
  deletionProblem(groupId: string): ErrorCode | undefined
  /** Whether a member subscribes to the topic, so that its offsets are in use. */
  isSubscribed(groupId: string, topic: string): boolean
  /**
   * The time at which `offsets.retention.minutes` starts for an offset that was committed at `committedMs`. Both are in
   * ms since the Unix epoch. Returns undefined if the offset cannot expire at present.
   */
  retainedSinceMs(groupId: string, committedMs: number): number | undefined
  /** Deletes the group if it has no members, and returns whether it wrote tombstones for it. */
  deleteIfEmpty(groupId: string): boolean
}
