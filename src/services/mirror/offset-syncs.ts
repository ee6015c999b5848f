/**
 * The offset maps of all partitions, and the topic at the target in which they are saved. A mirror needs nothing else
 * to resume. Only acknowledged records enter a map.
 */

import type { Client } from '../../client/client.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import { OffsetMap } from './offset-map.ts'
import { decodeOffsetSync, encodeOffsetSync, mayBeSameTopics, type Run, type TopicIds } from './records.ts'
import { StateTopic, type Write } from './state-topic.ts'
import { offsetSyncsTopic } from './topic-names.ts'

/** A partition of the source, with the ids of its topic and of the copy. */
type Place = TopicPartition & TopicIds

interface Entry {
  place: Place
  readonly map: OffsetMap
  /** The lowest offset of the source that was added since the last save. */
  unsavedFrom: number
}

/** An offset sync for this partition number, which no topic has, is a claim: it says that the mirror copies the topic. */
const CLAIM = -1
const ALL_SAVED = Number.MAX_SAFE_INTEGER

export class OffsetSyncs {
  readonly topic: StateTopic
  readonly #lagMax: number
  readonly #entries = new Map<string, Entry>()
  readonly #forgotten = new Set<string>()
  #saving: Promise<void> | undefined

  /** `client` connects to the target of the mirror whose source is named `sourceAlias`. Only that mirror gives `write`. */
  constructor(client: Client, sourceAlias: string, lagMax: number, write?: Write) {
    this.topic = new StateTopic(client, offsetSyncsTopic(sourceAlias), write)
    this.#lagMax = lagMax
  }

  /** Reads the offset syncs that were written since the last call, at least up to `endOffset`. @throws {MirrorError} */
  load(endOffset?: number): Promise<void> {
    return this.topic.readNew((record) => {
      const sync = decodeOffsetSync(record)
      if (sync?.count === 0) this.#entries.delete(partitionKey(sync))
      else if (sync !== undefined) this.#entryOf(sync).map.add(sync.upstream, sync.downstream, sync.count)
    }, endOffset)
  }

  /** Returns undefined if nothing was copied, or if the map belongs to deleted topics with the same names. */
  mapOf(place: Place): OffsetMap | undefined {
    const entry = this.#entries.get(partitionKey(place))
    return entry !== undefined && mayBeSameTopics(entry.place, place) ? entry.map : undefined
  }

  /** Adds records that the target has acknowledged. */
  add(place: Place, runs: readonly Run[]): void {
    if (runs.length === 0) return
    const entry = this.#entryOf(place)
    for (const { upstream, downstream, count } of runs) entry.map.add(upstream, downstream, count)
    entry.unsavedFrom = Math.min(entry.unsavedFrom, runs[0]!.upstream)
  }

  /** Drops a map that is wrong because one of the logs has lost records. Call `saveForgotten` before copying again. */
  forget(place: Place): void {
    this.#entries.delete(partitionKey(place))
    this.#forgotten.add(partitionKey(place))
  }

  /**
   * Discards a forgotten map in the topic too. Otherwise the next mirror would continue at its end, although older records have
   * been copied again after it. @throws {MirrorError}
   */
  async saveForgotten(place: Place): Promise<void> {
    if (!this.#forgotten.has(partitionKey(place))) return
    await this.save()
    await this.topic.write([encodeOffsetSync({ ...place, upstream: 0, downstream: 0, count: 0 })])
    this.#forgotten.delete(partitionKey(place))
  }

  /**
   * Writes the runs that are new or have grown, after those that an earlier call is still writing.
   * @throws {MirrorError}; the next call writes them again
   */
  save(): Promise<void> {
    const saving = this.#saveAfter(this.#saving).finally(() => {
      if (this.#saving === saving) this.#saving = undefined
    })
    this.#saving = saving
    return saving
  }

  async #saveAfter(earlier: Promise<void> | undefined): Promise<void> {
    const changed = [...this.#entries.values()].filter(({ unsavedFrom }) => unsavedFrom !== ALL_SAVED)
    const records = changed.flatMap(({ place, map, unsavedFrom }) => {
      const unsaved = map.runs.filter(({ upstream, count }) => upstream + count > unsavedFrom)
      return unsaved.map((run) => encodeOffsetSync({ ...place, ...run }))
    })
    const before = changed.map((entry) => [entry, entry.unsavedFrom] as const)
    for (const entry of changed) entry.unsavedFrom = ALL_SAVED
    try {
      await earlier
      await this.topic.write(records)
    } catch (error) {
      for (const [entry, from] of before) entry.unsavedFrom = Math.min(entry.unsavedFrom, from)
      throw error
    }
  }

  /** Whether the mirror has claimed this topic. */
  isClaimed(topic: string): boolean {
    return this.#entries.has(partitionKey({ topic, partition: CLAIM }))
  }

  /** Claims the topics, so that a mirror in the other direction does not copy them back. @throws {MirrorError} */
  async claim(topics: readonly string[]): Promise<void> {
    const nothing = { partition: CLAIM, upstream: 0, downstream: 0, count: 1, sourceId: ZERO_UUID, targetId: ZERO_UUID }
    const claims = topics.filter((topic) => !this.isClaimed(topic)).map((topic) => ({ topic, ...nothing }))
    await this.topic.write(claims.map(encodeOffsetSync))
    for (const claim of claims) this.#entryOf(claim)
  }

  #entryOf(place: Place): Entry {
    const name = partitionKey(place)
    if (this.mapOf(place) === undefined) {
      this.#entries.set(name, { place, map: new OffsetMap(this.#lagMax), unsavedFrom: ALL_SAVED })
    }
    const entry = this.#entries.get(name)!
    entry.place = place
    return entry
  }
}

function partitionKey({ topic, partition }: TopicPartition): string {
  return `${topic}/${partition}`
}
