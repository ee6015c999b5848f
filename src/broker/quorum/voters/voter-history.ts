/**
 * The voter sets of a node's metadata log, from its newest snapshot on. A set takes effect when it is appended, and a truncation
 * brings back the one before it. Raft thesis §4.1, KIP-853.
 */

import { ProtocolError } from '../../../protocol/protocol-error.ts'
import { decodeQuorumControlRecord } from '../../../protocol/quorum-control-records.ts'
import { isControlBatch } from '../../../protocol/record-batch.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import { assert } from '../../../world/assert.ts'
import type { ReplicaKey } from '../raft/raft-state.ts'
import { dynamicVoterSet, type Voter, type VoterSet } from './voter-set.ts'

export class VoterHistory {
  #configured: VoterSet
  /** By ascending offset. */
  #sets: VoterSet[] = []

  /** The static voters apply until the log has a voter set. Without any, the quorum is dynamic. */
  constructor(voters: readonly number[]) {
    this.#configured = voters.length === 0 ? dynamicVoterSet([], -1) : { voters, offset: -1, members: [] }
  }

  /** The settings do not name the voters after all, so they are unknown until the log has a voter set. */
  forgetStatic(): void {
    this.#configured = dynamicVoterSet([], -1)
  }

  get latest(): VoterSet {
    return this.#sets.at(-1) ?? this.#configured
  }

  /** The set that is in effect after the records below `endOffset`. */
  before(endOffset: number): VoterSet {
    return this.#sets.findLast(({ offset }) => offset < endOffset) ?? this.#configured
  }

  /** See `Surroundings.isLeaving`. */
  isLeaving({ id, directoryId }: ReplicaKey, highWatermark: number): boolean {
    const { offset, voters } = this.latest
    return offset >= highWatermark && !voters.includes(id) && this.before(offset).directories?.get(id) === directoryId
  }

  /** Takes note of the batch at `at`, which is the last one in the log. */
  appended(bytes: Uint8Array, at: number): void {
    if (!isControlBatch(bytes, at)) return
    try {
      for (const { offset, key, value } of decodeRecords(bytes, at)) {
        const record = decodeQuorumControlRecord(key, value)
        if (record?.type === 'KRAFT_VOTERS') this.#sets.push(dynamicVoterSet(record.voters, offset))
      }
    } catch (error) {
      // A malformed record stops the node when it is delivered.
      if (!(error instanceof ProtocolError)) throw error
    }
  }

  truncate(endOffset: number): void {
    this.#sets = this.#sets.filter(({ offset }) => offset < endOffset)
  }

  /** Replaces the sets below `endOffset` by that of a snapshot, which is empty if the quorum was static. */
  startAt(endOffset: number, members: readonly Voter[]): void {
    this.#sets = this.#sets.filter(({ offset }) => offset >= endOffset)
    if (members.length > 0) this.#sets.unshift(dynamicVoterSet(members, endOffset - 1))
  }

  /** Forgets the sets that were replaced below `endOffset`. */
  trim(endOffset: number): void {
    const first = this.before(endOffset)
    this.#sets = this.#sets.filter(({ offset }) => offset >= first.offset)
    assert(this.before(endOffset) === first, 'the voters of a snapshot stay until the next one')
    assert((this.#sets[1]?.offset ?? endOffset) >= endOffset, 'a snapshot leaves one of the voter sets that it covers')
  }

  /** Asserts that the sets fit a log that ends at `endOffset`. */
  check(endOffset: number): void {
    const isAscending = this.#sets.every(({ offset }, at) => at === 0 || this.#sets[at - 1]!.offset < offset)
    assert(isAscending, 'the voter sets are distinct and in order')
    assert(this.latest.offset < endOffset, 'a voter set is removed with its record')
    assert(this.before(endOffset) === this.latest, 'the last voter set is in effect at the log end')
    assert(this.before(this.latest.offset) !== this.#sets.at(-1), 'a voter set is in effect only after its record')
  }
}
