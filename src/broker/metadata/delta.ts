/**
 * The changes of one image update: a committed batch, a transaction, or a snapshot.
 *
 * A delta has the net changes, so something that was created and removed within the update does not appear. Its topics
 * are the image's own mutable objects, so a delta is valid only during the listener call.
 */

import type { Uuid } from '../../protocol/uuid.ts'
import type { ConfigResource } from './config-table.ts'
import type { PartitionImage } from './partition-image.ts'
import type { TopicImage } from './topic-table.ts'

export interface MetadataDelta {
  /** New topics, with all their partitions. A topic that was recreated with the same name is also in `removedTopics`. */
  readonly createdTopics: readonly TopicImage[]
  /** Removed topics, in their last state. */
  readonly removedTopics: readonly TopicImage[]
  /** New or changed partitions of existing topics. */
  readonly changedPartitions: readonly PartitionDelta[]
  /** Resources with a changed setting, except removed topics. */
  readonly changedConfigs: readonly ConfigResource[]
  readonly changedControllers: readonly number[]
  /** Names of features whose level changed. */
  readonly changedFeatures: readonly string[]
}

export interface PartitionDelta {
  readonly topic: TopicImage
  readonly partition: PartitionImage
  /** Undefined for a new partition. */
  readonly before: PartitionImage | undefined
}

/** Is notified of each change while a record is applied. */
export interface ChangeListener {
  topicCreated(topic: TopicImage): void
  topicRemoved(topic: TopicImage): void
  /** `before` is the previous state, or undefined for a new partition. */
  partitionChanged(topic: TopicImage, index: number, before: PartitionImage | undefined): void
  configChanged(type: number, name: string): void
  /** The settings were removed together with their resource. */
  configForgotten(type: number, name: string): void
  controllerChanged(id: number): void
  featureChanged(name: string): void
}

/** A listener that ignores all changes. */
export const noListener: ChangeListener = {
  topicCreated: () => undefined,
  topicRemoved: () => undefined,
  partitionChanged: () => undefined,
  configChanged: () => undefined,
  configForgotten: () => undefined,
  controllerChanged: () => undefined,
  featureChanged: () => undefined,
}

/** Collects the changes of an update while its records are applied. */
export class DeltaBuilder implements ChangeListener {
  readonly #created = new Map<Uuid, TopicImage>()
  readonly #removed = new Map<Uuid, TopicImage>()
  readonly #partitions = new Map<TopicImage, Map<number, PartitionImage | undefined>>()
  readonly #configs = new Map<string, ConfigResource>()
  readonly #controllers = new Set<number>()
  readonly #features = new Set<string>()

  topicCreated(topic: TopicImage): void {
    this.#created.set(topic.id, topic)
  }

  topicRemoved(topic: TopicImage): void {
    this.#partitions.delete(topic)
    if (!this.#created.delete(topic.id)) this.#removed.set(topic.id, topic)
  }

  partitionChanged(topic: TopicImage, index: number, before: PartitionImage | undefined): void {
    if (this.#created.has(topic.id)) return
    const changed = this.#partitions.get(topic)
    if (changed === undefined) this.#partitions.set(topic, new Map([[index, before]]))
    else if (!changed.has(index)) changed.set(index, before)
  }

  configChanged(type: number, name: string): void {
    this.#configs.set(`${type}/${name}`, { type, name })
  }

  configForgotten(type: number, name: string): void {
    this.#configs.delete(`${type}/${name}`)
  }

  controllerChanged(id: number): void {
    this.#controllers.add(id)
  }

  featureChanged(name: string): void {
    this.#features.add(name)
  }

  /** All changes so far. */
  delta(): MetadataDelta {
    const changedPartitions = [...this.#partitions].flatMap(([topic, changed]) =>
      Array.from(changed, ([index, before]) => ({ topic, partition: topic.partitions[index]!, before })),
    )
    return {
      createdTopics: [...this.#created.values()],
      removedTopics: [...this.#removed.values()],
      changedPartitions,
      changedConfigs: [...this.#configs.values()],
      changedControllers: [...this.#controllers],
      changedFeatures: [...this.#features],
    }
  }
}
