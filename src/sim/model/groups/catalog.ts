/** What group coordinators use of the committed metadata, at each of its offsets: topics, group settings and features. */

import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'

/** Kafka's `ConfigResource.Type`. */
const GROUP_RESOURCE = 32

export interface CatalogTopic {
  readonly name: string
  readonly id: Uuid
  readonly partitions: number
}

/** An immutable version of the metadata. */
export interface Catalog {
  /** It holds for images that end at this offset or later. */
  readonly endOffset: number
  readonly topics: readonly CatalogTopic[]
  /** The topics that have been deleted. */
  readonly deleted: readonly CatalogTopic[]
  /** By the group id, a slash and the name of the setting. Null is a deleted setting. */
  readonly groupSettings: Readonly<Record<string, string | null>>
  readonly servesConsumerProtocol: boolean
}

export class Catalogs {
  readonly #versions: Catalog[] = [
    { endOffset: 0, topics: [], deleted: [], groupSettings: {}, servesConsumerProtocol: false },
  ]

  at(offset: number): Catalog {
    return this.#versions.findLast(({ endOffset }) => endOffset <= offset)!
  }

  apply(records: readonly MetadataRecord[], endOffset: number): void {
    const before = this.#versions.at(-1)!
    const after = records.reduce(withRecord, before)
    if (after !== before) this.#versions.push({ ...after, endOffset })
  }
}

function withRecord(catalog: Catalog, record: MetadataRecord): Catalog {
  const { topics, deleted, groupSettings } = catalog
  switch (record.type) {
    case 'TopicRecord':
      return { ...catalog, topics: [...topics, { name: record.name, id: record.topicId, partitions: 0 }] }
    case 'PartitionRecord': {
      const grown = (topic: CatalogTopic) => ({
        ...topic,
        partitions: Math.max(topic.partitions, record.partitionId + 1),
      })
      return { ...catalog, topics: topics.map((topic) => (topic.id === record.topicId ? grown(topic) : topic)) }
    }
    case 'RemoveTopicRecord':
      return {
        ...catalog,
        topics: topics.filter(({ id }) => id !== record.topicId),
        deleted: [...deleted, ...topics.filter(({ id }) => id === record.topicId)],
      }
    case 'ConfigRecord':
      if (record.resourceType !== GROUP_RESOURCE) return catalog
      return {
        ...catalog,
        groupSettings: { ...groupSettings, [`${record.resourceName}/${record.name}`]: record.value },
      }
    case 'FeatureLevelRecord':
      return record.name === 'group.version' ? { ...catalog, servesConsumerProtocol: record.featureLevel > 0 } : catalog
    default:
      return catalog
  }
}

export function topicNamed({ topics }: Catalog, name: string): CatalogTopic | undefined {
  return topics.find((topic) => topic.name === name)
}

function topicWithId({ topics }: Catalog, id: string): CatalogTopic | undefined {
  return topics.find((topic) => topic.id === id)
}

/** The topic that a request names, by its name or, if that is empty, by its id. */
export function topicIn(
  catalog: Catalog,
  { name, topicId = '' }: { readonly name: string; readonly topicId?: string },
): CatalogTopic | undefined {
  return name === '' ? topicWithId(catalog, topicId) : topicNamed(catalog, name)
}
