/** Values by group, topic and partition. A group or topic is removed with its last value. */

import { getOrInsert } from '../../../world/maps.ts'
import type { LoggedOffset, OffsetKey } from './offset-records.ts'

export class OffsetTable<T = LoggedOffset> {
  readonly #groups = new Map<string, Map<string, Map<number, T>>>()

  get({ group, topic, partition }: OffsetKey): T | undefined {
    return this.#groups.get(group)?.get(topic)?.get(partition)
  }

  has(group: string): boolean {
    return this.#groups.has(group)
  }

  *keysOf(group: string): Generator<OffsetKey, void> {
    for (const [topic, partitions] of this.#groups.get(group) ?? []) {
      for (const partition of partitions.keys()) yield { group, topic, partition }
    }
  }

  /** Every value of every group. The table may change during the iteration. */
  *entries(): Generator<[OffsetKey, T], void> {
    for (const [group, topics] of this.#groups) {
      for (const [topic, partitions] of topics) {
        for (const [partition, value] of partitions) yield [{ group, topic, partition }, value]
      }
    }
  }

  set({ group, topic, partition }: OffsetKey, value: T): void {
    const topics = getOrInsert(this.#groups, group, () => new Map<string, Map<number, T>>())
    const partitions = getOrInsert(topics, topic, () => new Map())
    partitions.set(partition, value)
  }

  delete({ group, topic, partition }: OffsetKey): void {
    const topics = this.#groups.get(group)
    const partitions = topics?.get(topic)
    partitions?.delete(partition)
    if (partitions?.size === 0) topics?.delete(topic)
    if (topics?.size === 0) this.#groups.delete(group)
  }
}
