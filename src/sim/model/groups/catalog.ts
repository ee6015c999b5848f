/** What group coordinators use of the committed metadata, at each of its offsets: topics, group settings and features. */

import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { ClusterState } from '../metadata/cluster-state.ts'
import type { PastState } from '../metadata/metadata-history.ts'

/** Kafka's `ConfigResource.Type`. */
export const RESOURCE_GROUP = 32

export interface CatalogTopic {
  readonly name: string
  readonly id: Uuid
  readonly partitions: number
}

/** The metadata after a change that concerns groups. Its `state` lacks later changes of brokers and leaders. */
export interface Catalog {
  readonly state: PastState
  readonly topics: readonly CatalogTopic[]
  /** The topics that have been deleted. */
  readonly deleted: readonly CatalogTopic[]
}

const RELEVANT = ['TopicRecord', 'PartitionRecord', 'RemoveTopicRecord', 'ConfigRecord', 'FeatureLevelRecord'] as const

export class Catalogs {
  readonly #versions: Catalog[] = [{ state: new ClusterState(), topics: [], deleted: [] }]

  at(offset: number): Catalog {
    return this.#versions.findLast(({ state }) => state.endOffset <= offset)!
  }

  apply(records: readonly MetadataRecord[], state: PastState): void {
    if (!records.some(({ type }) => RELEVANT.some((one) => one === type))) return
    const before = this.#versions.at(-1)!
    const topics = [...state.topics].map(([id, name]) => ({ name, id, partitions: state.partitionsOf(id).length }))
    const deleted = [...before.deleted, ...before.topics.filter(({ id }) => !state.topics.has(id))]
    this.#versions.push({ state, topics, deleted })
  }
}

export function topicNamed({ topics }: Catalog, name: string): CatalogTopic | undefined {
  return topics.find((topic) => topic.name === name)
}

/** The topic that a request names, by its name or, if that is empty, by its id. */
export function topicIn(catalog: Catalog, { name, topicId }: { readonly name: string; readonly topicId?: string }) {
  return name === '' ? catalog.topics.find(({ id }) => id === topicId) : topicNamed(catalog, name)
}

export function hasPartition(topic: CatalogTopic | undefined, index: number): boolean {
  return index >= 0 && index < (topic?.partitions ?? 0)
}

/** The partition of an internal topic that stores an id: Java's hash of the id, modulo the number of partitions. */
export function indexFor(id: string, count: number): number {
  let hash = 0
  for (let at = 0; at < id.length; at++) hash = (hash * 31 + id.charCodeAt(at)) | 0
  return (Math.abs(hash) % 2 ** 31) % count
}
