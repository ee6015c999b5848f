/**
 * The committed offsets of the groups of one partition of `__consumer_offsets`, including records above the high
 * watermark.
 *
 * An offset takes effect when its record is applied. An offset that is committed in a transaction is pending until the
 * marker arrives, and is discarded if the transaction aborts. If there are two offsets for a partition, the later
 * record wins. Source: Kafka's `OffsetMetadataManager`; KIP-98, KIP-447.
 */

import { assert } from '../../../world/assert.ts'
import type { LoggedOffset, OffsetKey } from './offset-records.ts'
import { OffsetTable } from './offset-table.ts'
import type { OffsetsRules } from './rules.ts'

/** The offsets of an open transaction. */
interface Pending {
  readonly offsets: OffsetTable
  /** The groups that it has committed for, even if those offsets were deleted since. */
  readonly groups: Set<string>
}

export class CommittedOffsets {
  readonly #rules: OffsetsRules
  readonly #committed = new OffsetTable()
  /** By producer id. */
  readonly #pending = new Map<number, Pending>()
  /** Producers whose open transactions have offsets, by group. */
  readonly #producers = new Map<string, Set<number>>()

  #newestRecord = -1

  constructor(rules: OffsetsRules) {
    this.#rules = rules
  }

  /** The log offset of the last offset record that was applied, or −1. */
  get newestRecord(): number {
    return this.#newestRecord
  }

  /** The offset of a partition, ignoring open transactions. So do `keysOf` and `entries`. */
  get(key: OffsetKey): LoggedOffset | undefined {
    return this.#committed.get(key)
  }

  keysOf(group: string): Iterable<OffsetKey> {
    return this.#committed.keysOf(group)
  }

  entries(): Iterable<[OffsetKey, LoggedOffset]> {
    return this.#committed.entries()
  }

  /** Whether the group has offsets, including pending ones. */
  has(group: string): boolean {
    return this.#committed.has(group) || this.#producers.has(group)
  }

  /** Whether the offset of a partition may change when an open transaction commits. */
  isUnstable(key: OffsetKey): boolean {
    return this.#rules.isUnstable(this.isPending(key))
  }

  /** Whether an open transaction has an offset for the partition. */
  isPending(key: OffsetKey): boolean {
    for (const producer of this.#producers.get(key.group) ?? []) {
      if (this.#pending.get(producer)?.offsets.get(key) !== undefined) return true
    }
    return false
  }

  /** The keys of all offsets of a group, including pending ones, each once. */
  allKeysOf(group: string): readonly OffsetKey[] {
    const producers = [...(this.#producers.get(group) ?? [])]
    const keys = new Map<string, OffsetKey>()
    for (const table of [this.#committed, ...producers.map((id) => this.#pending.get(id)!.offsets)]) {
      for (const key of table.keysOf(group)) keys.set(`${key.partition} ${key.topic}`, key)
    }
    return [...keys.values()]
  }

  /** Applies an offset record. `producerId` is −1 outside a transaction. */
  set(key: OffsetKey, offset: LoggedOffset, producerId: number): void {
    this.#newestRecord = offset.recordOffset
    if (producerId < 0) return this.#committed.set(key, offset)
    const pending = this.#pending.get(producerId) ?? { offsets: new OffsetTable(), groups: new Set() }
    this.#pending.set(producerId, pending)
    pending.offsets.set(key, offset)
    pending.groups.add(key.group)
    const producers = this.#producers.get(key.group) ?? new Set()
    this.#producers.set(key.group, producers.add(producerId))
  }

  /** Applies a tombstone, which also deletes pending offsets. */
  delete(key: OffsetKey): void {
    this.#committed.delete(key)
    for (const producer of this.#producers.get(key.group) ?? []) this.#pending.get(producer)?.offsets.delete(key)
  }

  check(): void {
    for (const [, { recordOffset }] of this.#committed.entries()) {
      assert(recordOffset <= this.#newestRecord, 'no offset is newer than the newest record')
    }
    for (const [group, producers] of this.#producers) {
      assert(producers.size > 0, 'a group without open transactions is not listed')
      for (const id of producers)
        assert(this.#pending.get(id)?.groups.has(group) === true, 'a listed transaction is open')
    }
  }

  transactionEnded(producerId: number, isCommitted: boolean): void {
    const pending = this.#pending.get(producerId)
    if (pending === undefined) return
    this.#pending.delete(producerId)
    for (const group of pending.groups) {
      const producers = this.#producers.get(group)
      producers?.delete(producerId)
      if (producers?.size === 0) this.#producers.delete(group)
    }
    if (!isCommitted) return
    for (const [key, offset] of pending.offsets.entries()) {
      const before = this.#committed.get(key)
      if (before === undefined || this.#rules.isLater(offset.recordOffset, before.recordOffset)) {
        this.#committed.set(key, offset)
      }
    }
  }
}
