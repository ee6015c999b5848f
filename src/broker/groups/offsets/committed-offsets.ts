/**
 * The committed offsets of the groups of one partition of `__consumer_offsets`, including records above the high
 * watermark.
 *
 * An offset takes effect when its record is applied. An offset that is committed in a transaction is pending until the
 * marker arrives, and is discarded if the transaction aborts. If there are two offsets for a partition, the later
 * record wins. Source: Kafka's `OffsetMetadataManager`; KIP-98, KIP-447.
 */

import { assert } from '../../../world/assert.ts'
import { getOrInsert } from '../../../world/maps.ts'
import type { LoggedOffset, OffsetKey } from './offset-records.ts'
import { OffsetTable } from './offset-table.ts'
import type { OffsetsRules } from './rules.ts'

export class CommittedOffsets {
  readonly #rules: OffsetsRules
  readonly #committed = new OffsetTable()
  /** The offsets of open transactions, by producer id. */
  readonly #pending = new Map<number, OffsetTable>()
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

  /** The offset of a partition, ignoring open transactions. So does `keysOf`. */
  get(key: OffsetKey): LoggedOffset | undefined {
    return this.#committed.get(key)
  }

  keysOf(group: string): Iterable<OffsetKey> {
    return this.#committed.keysOf(group)
  }

  /** Every key that has an offset, committed or pending. Offsets may change during the iteration, and a key may recur. */
  *keys(): Generator<OffsetKey, void> {
    for (const [key] of this.#committed.entries()) yield key
    for (const pending of this.#pending.values()) {
      for (const [key] of pending.entries()) if (this.#committed.get(key) === undefined) yield key
    }
  }

  /** The offsets that a tombstone for the key would delete: the committed one and those of open transactions. */
  allOf(key: OffsetKey): readonly LoggedOffset[] {
    return this.#tablesOf(key.group).flatMap((table) => table.get(key) ?? [])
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
      if (this.#pending.get(producer)!.get(key) !== undefined) return true
    }
    return false
  }

  /** The keys of all offsets of a group, including pending ones, each once. */
  allKeysOf(group: string): readonly OffsetKey[] {
    const keys = new Map<string, OffsetKey>()
    for (const table of this.#tablesOf(group)) {
      for (const key of table.keysOf(group)) keys.set(`${key.partition} ${key.topic}`, key)
    }
    return [...keys.values()]
  }

  /** Stores an offset. It is pending unless `producerId` is −1. */
  set(key: OffsetKey, offset: LoggedOffset, producerId: number): void {
    this.#newestRecord = Math.max(this.#newestRecord, offset.recordOffset)
    if (producerId < 0) return this.#committed.set(key, offset)
    const pending = getOrInsert(this.#pending, producerId, () => new OffsetTable())
    pending.set(key, offset)
    getOrInsert(this.#producers, key.group, () => new Set()).add(producerId)
  }

  /** Applies a tombstone, which also deletes pending offsets. */
  delete(key: OffsetKey): void {
    this.#committed.delete(key)
    for (const producerId of this.#producers.get(key.group) ?? []) {
      const pending = this.#pending.get(producerId)!
      pending.delete(key)
      if (!pending.has(key.group)) this.#unlist(key.group, producerId)
    }
  }

  /** The offsets that take effect if the producer's transaction commits: those that no later record has replaced. */
  *takingEffect(producerId: number): Generator<[OffsetKey, LoggedOffset], void> {
    for (const [key, offset] of this.#pending.get(producerId)?.entries() ?? []) {
      const before = this.#committed.get(key)
      if (before === undefined || this.#rules.isLater(offset.recordOffset, before.recordOffset)) yield [key, offset]
    }
  }

  /** Removes the pending offsets of a transaction, without applying them. */
  endTransaction(producerId: number): void {
    for (const [{ group }] of this.#pending.get(producerId)?.entries() ?? []) this.#unlist(group, producerId)
    this.#pending.delete(producerId)
  }

  check(): void {
    for (const [, { recordOffset }] of this.#committed.entries()) {
      assert(recordOffset <= this.#newestRecord, 'no offset is newer than the newest record')
    }
    for (const [group, producers] of this.#producers) {
      assert(producers.size > 0, 'a group without open transactions is not listed')
      for (const id of producers) assert(this.#pending.get(id)?.has(group) === true, 'a listed transaction has offsets')
    }
    for (const [id, pending] of this.#pending) {
      for (const [{ group }] of pending.entries()) {
        assert(this.#producers.get(group)?.has(id) === true, 'a transaction with offsets is listed')
      }
    }
  }

  #tablesOf(group: string): readonly OffsetTable[] {
    const producers = this.#producers.get(group)
    if (producers === undefined) return [this.#committed]
    return [this.#committed, ...[...producers].map((id) => this.#pending.get(id)!)]
  }

  #unlist(group: string, producerId: number): void {
    const producers = this.#producers.get(group)
    producers?.delete(producerId)
    if (producers?.size === 0) this.#producers.delete(group)
  }
}
