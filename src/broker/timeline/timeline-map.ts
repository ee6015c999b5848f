/** A map whose changes can be reverted. It records each change in an undo log, which it may share with other state. */

import type { UndoLog } from './undo-log.ts'

/** Keys iterate in the order of their latest insertion. Values must not be `undefined`. */
export class TimelineMap<K, V> {
  readonly #current = new Map<K, V>()
  readonly #undo: UndoLog

  constructor(undo: UndoLog) {
    this.#undo = undo
  }

  get size(): number {
    return this.#current.size
  }

  get(key: K): V | undefined {
    return this.#current.get(key)
  }

  has(key: K): boolean {
    return this.#current.has(key)
  }

  entries(): IterableIterator<[K, V]> {
    return this.#current.entries()
  }

  values(): IterableIterator<V> {
    return this.#current.values()
  }

  set(key: K, value: V): void {
    const previous = this.#current.get(key)
    this.#undo.note(() => (previous === undefined ? this.delete(key) : this.set(key, previous)))
    this.#current.set(key, value)
  }

  /** Does nothing if the key is absent. */
  delete(key: K): void {
    const previous = this.#current.get(key)
    if (previous === undefined) return
    this.#undo.note(() => this.set(key, previous))
    this.#current.delete(key)
  }
}
