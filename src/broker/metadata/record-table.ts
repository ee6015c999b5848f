/**
 * A table of entities that consist of one record each, such as broker registrations.
 *
 * Records are immutable and replaced as a whole, so a list of them is a frozen view. They are stored as decoded, in the
 * version that snapshots write.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { UndoLog } from '../timeline/undo-log.ts'
import type { Digest } from './digest.ts'

export class RecordTable<K, R extends MetadataRecord> {
  readonly #records = new Map<K, R>()
  readonly #digest: Digest
  readonly #undo: UndoLog | undefined

  /** Changes are recorded in `undo`, if it is given. */
  constructor(digest: Digest, undo: UndoLog | undefined) {
    this.#digest = digest
    this.#undo = undo
  }

  get size(): number {
    return this.#records.size
  }

  get(key: K): R | undefined {
    return this.#records.get(key)
  }

  /** In the order in which their keys were first added. */
  values(): IterableIterator<R> {
    return this.#records.values()
  }

  entries(): IterableIterator<[K, R]> {
    return this.#records.entries()
  }

  set(key: K, record: R): void {
    const before = this.#records.get(key)
    this.#undo?.note(() => (before === undefined ? this.delete(key) : this.set(key, before)))
    if (before !== undefined) this.#digest.removeRecord(before)
    this.#digest.addRecord(record)
    this.#records.set(key, record)
  }

  /** Returns false if the key does not exist. */
  delete(key: K): boolean {
    const before = this.#records.get(key)
    if (before === undefined) return false
    this.#undo?.note(() => this.set(key, before))
    this.#digest.removeRecord(before)
    return this.#records.delete(key)
  }
}
