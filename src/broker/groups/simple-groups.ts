/**
 * Groups that were created by an offset commit from outside any group. As in Kafka, they outlive their last offset until the next
 * retention check.
 *
 * Every group with offsets is listed here, also if it has members. The other kinds come first in the shard's table.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { GroupRecordInput } from '../../protocol/group-records/table.ts'
import { assert } from '../../world/assert.ts'
import { groupTombstone } from './classic/group-record.ts'
import type { Committer, GroupKind, GroupSummary } from './group-kind.ts'
import type { CommittedOffsets } from './offsets/committed-offsets.ts'

export class SimpleGroups implements GroupKind {
  readonly #ids = new Set<string>()
  readonly #offsets: CommittedOffsets

  constructor(offsets: CommittedOffsets) {
    this.#offsets = offsets
  }

  add(groupId: string): void {
    this.#ids.add(groupId)
  }

  started(): void {
    // These groups have no timers.
  }

  stopped(): void {
    this.#ids.clear()
  }

  check(): void {
    for (const { group } of this.#offsets.keys()) assert(this.#ids.has(group), 'a group with offsets exists')
  }

  has(groupId: string): boolean {
    return this.#ids.has(groupId)
  }

  ids(): Iterable<string> {
    return this.#ids
  }

  summaryOf(): GroupSummary {
    return { groupType: 'classic', groupState: 'Empty', protocolType: '' }
  }

  tombstonesOf(groupId: string): readonly GroupRecordInput[] {
    return [groupTombstone(groupId)]
  }

  /** The sender must not claim to be a member. */
  commitProblem(_groupId: string, { generation }: Committer): ErrorCode | undefined {
    return generation < 0 ? undefined : errorCode.UNKNOWN_MEMBER_ID
  }

  deletionProblem(): undefined {
    return undefined
  }

  isSubscribed(): boolean {
    return false
  }

  retainedSinceMs(_groupId: string, committedMs: number): number {
    return committedMs
  }

  /** Forgets the group unless it has offsets. It has no record of its own. */
  deleteIfEmpty(groupId: string): boolean {
    if (!this.#offsets.has(groupId)) this.#ids.delete(groupId)
    return false
  }
}
