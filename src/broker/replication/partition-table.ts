/** The partitions that have a log on this broker, by topic and index. */

import { assert } from '../../world/assert.ts'
import type { Partition } from './partition.ts'

export class PartitionTable {
  readonly #byTopic = new Map<string, Map<number, Partition>>()

  get(topic: string, index: number): Partition | undefined {
    return this.#byTopic.get(topic)?.get(index)
  }

  /** A copy of a topic's partitions, so the table may change during iteration. */
  of(topic: string): readonly Partition[] {
    return [...(this.#byTopic.get(topic)?.values() ?? [])]
  }

  /** The topics that have at least one partition here. */
  topics(): IterableIterator<string> {
    return this.#byTopic.keys()
  }

  *all(): IterableIterator<Partition> {
    for (const partitions of this.#byTopic.values()) yield* partitions.values()
  }

  add(partition: Partition): void {
    const { topic, index } = partition
    const siblings = this.#byTopic.get(topic)
    assert(siblings?.has(index) !== true, 'a broker has one replica of a partition')
    if (siblings === undefined) this.#byTopic.set(topic, new Map([[index, partition]]))
    else siblings.set(index, partition)
  }

  check(): void {
    for (const { size } of this.#byTopic.values())
      assert(size > 0, 'a topic is listed only while it has a partition here')
  }

  remove({ topic, index }: Partition): void {
    const siblings = this.#byTopic.get(topic)
    siblings?.delete(index)
    if (siblings?.size === 0) this.#byTopic.delete(topic)
  }
}
