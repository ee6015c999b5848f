/** The newest leader of each partition among the responses that one client has received (KIP-320, KIP-951). */

import type { MetadataResponse } from '../../../protocol/messages/03-metadata.ts'
import type { Uuid } from '../../../protocol/uuid.ts'

export interface NamedLeader {
  readonly leaderId: number
  readonly leaderEpoch: number
}

export class KnownLeaders {
  /** When a Metadata response last showed other topics, or other numbers of partitions. */
  topicsChangedUs = -1
  readonly #topics = new Map<string, { readonly id: Uuid; readonly leaders: NamedLeader[] }>()
  #listed = ''

  of(topic: string, partition: number): NamedLeader | undefined {
    return this.#topics.get(topic)?.leaders[partition]
  }

  idOf(topic: string): Uuid | undefined {
    return this.#topics.get(topic)?.id
  }

  partitionCount(topic: string): number {
    return this.#topics.get(topic)?.leaders.length ?? 0
  }

  applyMetadata({ topics }: MetadataResponse, nowUs: number): void {
    const listed = topics.map(({ name, partitions }) => `${name}/${partitions.length}`).join()
    if (listed !== this.#listed) this.topicsChangedUs = nowUs
    this.#listed = listed
    for (const { name, topicId, partitions } of topics) {
      if (name === null || partitions.length === 0) continue
      if (this.idOf(name) !== topicId) this.#topics.set(name, { id: topicId, leaders: [] })
      const { leaders } = this.#topics.get(name)!
      for (const { partitionIndex, leaderId, leaderEpoch } of partitions) {
        const known = leaders[partitionIndex]
        const isStale = known !== undefined && leaderEpoch >= 0 && leaderEpoch < known.leaderEpoch
        if (!isStale) leaders[partitionIndex] = { leaderId, leaderEpoch }
      }
    }
  }

  drop(topic: string): void {
    this.#topics.delete(topic)
  }

  /** Applies the leader that a Produce response names. Returns whether it is new to the client. */
  applyHint(topic: string, partition: number, { leaderId, leaderEpoch }: NamedLeader): boolean {
    const isNew = leaderId >= 0 && leaderEpoch > (this.of(topic, partition)?.leaderEpoch ?? Infinity)
    if (isNew) this.#topics.get(topic)!.leaders[partition] = { leaderId, leaderEpoch }
    return isNew
  }
}
