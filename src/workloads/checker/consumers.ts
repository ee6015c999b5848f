/**
 * Tracks the positions of consumers through a history. For each polled record, it finds the record that the same
 * consumer received just before.
 *
 * Each process is one consumer. Its position in a partition moves only with polls that end `ok`; after any other, the
 * same records are due again. `assign` drops the positions of partitions that it does not list, and of those that it
 * seeks. Nothing is known between the polls of a subscribed process, or after a rebalance touched the partition,
 * because the group may have given it to another member in the meantime. A member that records its group's events
 * (`news`) has a position from the assignment of a partition until its revocation. Source: `jepsen.tests.kafka`,
 * poll-skip.
 */

import { getOrInsert } from '../../world/maps.ts'
import type { Key, Operation, OperationOf, PolledRecord } from '../history/operation.ts'

/** A polled record and what preceded it in its consumer. `R` is the caller's own representation of a step. */
export interface Step<R> {
  readonly record: PolledRecord
  readonly operation: OperationOf<'poll'>
  readonly previous: R | undefined
  /** The record was fetched at this time or later, because a seek discards what was fetched before. */
  readonly sinceUs: number
  /** The target of the consumer's last seek, if this is the first record since. */
  readonly startsAt: Start
}

/** The origin of a position: a seek to either end, or something else, such as a group's commit or an earlier process. */
export type Start = 'beginning' | 'end' | 'unknown'

/** Passes every polled record to `take`, in the order in which the polls completed. */
export function followConsumers<R>(operations: readonly Operation[], take: (step: Step<R>) => R): void {
  const consumers = new Map<number, Consumer<R>>()
  for (const operation of operations) {
    if (operation.f !== 'assign' && operation.f !== 'subscribe' && operation.f !== 'poll') continue
    const consumer = getOrInsert(consumers, operation.process, () => new Consumer())
    if (operation.type === 'invoke') consumer.invokedUs = operation.timeUs
    else if (operation.f === 'poll') consumer.poll(operation, take)
    else if (operation.type !== 'fail') consumer.assign(operation)
  }
}

interface Position<R> {
  readonly sinceUs: number
  readonly start: Start
  last: R | undefined
}

/** The positions of one process. */
class Consumer<R> {
  invokedUs = 0
  #isSubscribed = false
  #positions = new Map<Key, Position<R>>()

  assign(operation: OperationOf<'assign' | 'subscribe'>): void {
    this.#isSubscribed = operation.f === 'subscribe' && operation.member === undefined
    const before = this.#positions
    this.#positions = new Map()
    if (operation.f === 'subscribe') return
    for (const key of operation.value) {
      const kept = operation.seekTo === undefined ? before.get(key) : undefined
      const start = operation.seekTo ?? 'unknown'
      this.#positions.set(key, kept ?? { sinceUs: this.invokedUs, start, last: undefined })
    }
  }

  poll(operation: OperationOf<'poll'>, take: (step: Step<R>) => R): void {
    const moved = new Map<Key, R>()
    for (const record of operation.value) {
      const { key } = record
      const position = this.#positionOf(key)
      const isRebalanced = operation.rebalancedKeys?.includes(key) ?? false
      const last = moved.get(key) ?? (this.#isSubscribed ? undefined : position.last)
      const previous = isRebalanced ? undefined : last
      const startsAt = last === undefined ? position.start : 'unknown'
      moved.set(key, take({ record, operation, previous, sinceUs: position.sinceUs, startsAt }))
    }
    if (operation.type !== 'ok') return
    for (const [key, reading] of moved) this.#positionOf(key).last = reading
    for (const key of operation.news?.keys ?? []) {
      this.#positions.set(key, { sinceUs: this.invokedUs, start: 'unknown', last: undefined })
    }
  }

  #positionOf(key: Key): Position<R> {
    return getOrInsert(this.#positions, key, () => ({ sinceUs: 0, start: 'unknown', last: undefined }))
  }
}
