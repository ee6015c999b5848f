/**
 * What the groups of one partition of `__consumer_offsets` have committed, as its records say.
 *
 * An offset counts as soon as its record is applied; one that was committed in a transaction is pending until the marker comes,
 * and counts then or never. Of two for the same partition the one whose record is later counts. Source: Kafka's
 * `OffsetMetadataManager`; KIP-98, KIP-447.
 */

import type { LoggedOffset, OffsetKey } from './offset-records.ts'
import { OffsetTable } from './offset-table.ts'
import type { OffsetsRules } from './rules.ts'

/** What an open transaction has committed. */
interface Pending {
  readonly offsets: OffsetTable
  /** Those it has committed for, though the offsets may be deleted since. */
  readonly groups: Set<string>
}

export class CommittedOffsets {
  readonly #rules: OffsetsRules
  readonly #committed = new OffsetTable()
  /** By producer. */
  readonly #pending = new Map<number, Pending>()
  /** Producers whose open transactions have offsets, by group. */
  readonly #producers = new Map<string, Set<number>>()

  #newestRecord = -1

  constructor(rules: OffsetsRules) {
    this.#rules = rules
  }

  /** Where the last record of an offset is that was applied; −1 for none. */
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

  /** Whether what counts for a partition may be another offset as soon as an open transaction is committed. */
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

  /** A record of an offset; `producerId` is −1 outside of a transaction. */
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

  /** A tombstone: what is pending goes too. */
  delete(key: OffsetKey): void {
    this.#committed.delete(key)
    for (const producer of this.#producers.get(key.group) ?? []) this.#pending.get(producer)?.offsets.delete(key)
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
