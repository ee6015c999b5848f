/**
 * Holds operations that wait, each with a deadline, for records to arrive or to be acknowledged.
 *
 * An operation is watched under keys (partitions). When the state behind a key has changed, `check(key)` lets each
 * operation watched there try to complete. At its deadline an operation completes with what it has. Operations are
 * checked after the step that made the change, never during an append. This is Kafka's `DelayedOperationPurgatory`
 * without the timing wheel: deadlines are timers of the world's clock.
 */

import { assert } from '../../world/assert.ts'
import type { Clock, Timer } from '../../world/clock.ts'
import { getOrInsert } from '../../world/maps.ts'

/** A waiting operation. Only the purgatory calls these methods. */
export interface DelayedOperation {
  /** Completes the operation if possible, and returns whether it did. */
  tryComplete(): boolean
  /** Completes the operation with what it has, because its deadline has passed. */
  expire(): void
}

interface Waiting<K> {
  readonly operation: DelayedOperation
  readonly keys: readonly K[]
  readonly deadline: Timer
  isCompleting: boolean
}

export class Purgatory<K> {
  readonly #clock: Clock
  readonly #watched = new Map<K, Set<Waiting<K>>>()
  #size = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** The number of waiting operations. */
  get size(): number {
    return this.#size
  }

  /**
   * Completes the operation at once if possible. Otherwise watches it until it can complete or `timeoutMs` has passed.
   * Returns a function that cancels it, as `watch` does.
   */
  tryElseWatch(operation: DelayedOperation, keys: readonly K[], timeoutMs: number): () => void {
    return operation.tryComplete() ? () => undefined : this.watch(operation, keys, timeoutMs)
  }

  /** Watches an operation that cannot complete yet. Returns a function that removes it without completing it. */
  watch(operation: DelayedOperation, keys: readonly K[], timeoutMs: number): () => void {
    assert(keys.length > 0, 'an operation waits for something')
    const waiting: Waiting<K> = {
      operation,
      keys,
      isCompleting: false,
      deadline: this.#clock.setTimer(timeoutMs * 1000, () => {
        this.#forget(waiting)
        operation.expire()
      }),
    }
    for (const key of keys) {
      getOrInsert(this.#watched, key, () => new Set()).add(waiting)
    }
    this.#size++
    return () => {
      if (this.#watched.get(keys[0]!)?.has(waiting) !== true) return
      waiting.deadline.cancel()
      this.#forget(waiting)
    }
  }

  /**
   * Lets the operations watched under `key` try to complete. Completing one sends a response, which starts the next request
   * of its connection, and that request may call this method again.
   */
  check(key: K): void {
    const there = this.#watched.get(key)
    if (there === undefined) return
    for (const waiting of [...there]) {
      if (!there.has(waiting) || waiting.isCompleting) continue
      waiting.isCompleting = true
      const isComplete = waiting.operation.tryComplete()
      waiting.isCompleting = false
      if (isComplete && there.has(waiting)) {
        waiting.deadline.cancel()
        this.#forget(waiting)
      }
    }
  }

  #forget(waiting: Waiting<K>): void {
    for (const key of waiting.keys) {
      const there = this.#watched.get(key)
      if (there === undefined) continue
      there.delete(waiting)
      if (there.size === 0) this.#watched.delete(key)
    }
    this.#size--
    assert(
      this.#size >= 0 && (this.#size === 0) === (this.#watched.size === 0),
      'an operation is removed once, from all keys',
    )
  }
}
