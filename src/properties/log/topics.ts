/** The topics that the broker must hold, as a controller would commit them. The simulator's model learns their settings that way. */

import type { MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { ModelState } from '../../sim/model/model.ts'
import { partitionRecord, topicIdOf } from '../fixtures/metadata-records.ts'
import { configRecord, METADATA, metadataBatch } from '../fixtures/observed-cluster.ts'
import type { Settings } from '../harness/setups.ts'

export const BROKER = 1
/** The controller, which also has the other replica of each partition. */
export const PEER = 2

/** A topic with one partition, and what its replica would learn from the others after a restart. */
export interface Topic {
  readonly name: string
  readonly directory: string
  readonly id: Uuid
  readonly settings: Map<string, string>
  leaderEpoch: number
  highWatermark: number
  areAllInSync: boolean
}

export class Topics extends Map<string, Topic> {
  readonly #model: ModelState
  #count = 0

  constructor(model: ModelState) {
    super()
    this.#model = model
  }

  create(name: string, settings: Settings): void {
    const id = topicIdOf(++this.#count)
    const topic = {
      name,
      directory: `${name}-0`,
      id,
      settings: new Map(),
      leaderEpoch: -1,
      highWatermark: 0,
      areAllInSync: true,
    }
    this.set(name, topic)
    const partition = partitionRecord(id, 0, [BROKER, PEER])
    this.#commit({ type: 'TopicRecord', version: 0, name, topicId: id }, partition, ...applied(topic, settings))
  }

  remove({ name, id: topicId }: Topic): void {
    this.delete(name)
    this.#commit({ type: 'RemoveTopicRecord', version: 0, topicId })
  }

  configure(topic: Topic, settings: Settings): void {
    this.#commit(...applied(topic, settings))
  }

  setInSync(topic: Topic, areAllInSync: boolean): void {
    topic.areAllInSync = areAllInSync
    const isr = areAllInSync ? [BROKER, PEER] : [BROKER]
    this.#commit({ type: 'PartitionChangeRecord', version: 2, topicId: topic.id, partitionId: 0, isr })
  }

  /** The broker has all of the metadata. */
  deliver(): void {
    this.#model.applyTrace(BROKER, { type: 'ImageApplied', endOffset: this.#model.metadata.endOffset, hash: '' })
  }

  #commit(...records: MetadataRecordInput[]): void {
    const baseOffset = this.#model.metadata.endOffset
    const endOffset = baseOffset + records.length
    const batch = metadataBatch(records, baseOffset)
    this.#model.applyTrace(PEER, { type: 'BatchAppended', partition: METADATA, baseOffset, endOffset, batch })
    this.#model.applyTrace(PEER, { type: 'MetadataCommitted', endOffset })
    this.deliver()
  }
}

function applied(topic: Topic, settings: Settings): MetadataRecordInput[] {
  return Object.entries(settings).map(([name, value]) => {
    topic.settings.set(name, String(value))
    return configRecord(name, String(value), topic.name)
  })
}
