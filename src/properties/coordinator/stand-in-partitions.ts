/** What coordinators and queues use of `Partitions`. It follows the image, and notifies watchers only in `completeWaiting`, as the real one does. */

import type { MetadataImage } from '../../broker/metadata/image.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { ensure } from '../harness/property.ts'
import { NODE, type PartitionHost, StandInPartition } from './stand-in-partition.ts'

export class StandInPartitions {
  all: StandInPartition[] = []
  readonly #image: MetadataImage
  readonly #host: PartitionHost
  readonly #changed = new Set<StandInPartition>()
  readonly #watchers = new Map<string, (partition: StandInPartition) => void>()
  #watcherOfAll: ((partition: StandInPartition) => void) | undefined

  constructor(image: MetadataImage, host: PartitionHost) {
    this.#image = image
    this.#host = host
    const changed = (partition: StandInPartition) => this.#changed.add(partition)
    const around = { ...host, changed, completeWaiting: () => this.completeWaiting() }
    const followed = new Set<object>()
    image.onPublished(() => {
      for (const partition of this.all) if (image.topicById(partition.topicId) === undefined) partition.remove()
      this.all = this.all.filter(({ isRemoved }) => !isRemoved)
      for (const { name, id, partitions } of image.topics())
        for (const [index, assignment] of partitions.entries()) {
          if (followed.has(assignment) || !assignment.replicas.includes(NODE)) continue
          followed.add(assignment)
          if (this.get(name, index) === undefined) this.all.push(new StandInPartition(around, name, id, index))
          this.get(name, index)!.follow(assignment)
        }
      this.completeWaiting()
    })
  }

  get(topic: string, index: number): StandInPartition | undefined {
    return this.all.find((partition) => partition.topic === topic && partition.index === index)
  }

  led(topic: string, index: number): StandInPartition | ErrorCode {
    const partition = this.get(topic, index)
    if (partition?.isLeader) return partition
    const exists = this.#image.topic(topic)?.partitions[index] !== undefined
    return exists ? errorCode.NOT_LEADER_OR_FOLLOWER : errorCode.UNKNOWN_TOPIC_OR_PARTITION
  }

  watchAll(changed: (partition: StandInPartition) => void): void {
    this.#watcherOfAll = changed
  }

  watch(topic: string, changed: (partition: StandInPartition) => void): void {
    this.#watchers.set(topic, changed)
  }

  completeWaiting(): void {
    for (const partition of this.#changed) {
      this.#changed.delete(partition)
      if (partition.commits === 'soon' && partition.canCommit)
        this.#host.clock.setTimer(0, () => this.#fetched(partition))
      this.#watchers.get(partition.topic)?.(partition)
      this.#watcherOfAll?.(partition)
    }
  }

  deleteRecords(partition: StandInPartition, offset: number): void {
    ensure(
      partition.isLeader && offset <= partition.highWatermark,
      'only a leader deletes records, and only committed ones',
    )
    this.#host.clock.setTimer(0, () => partition.moveStart(offset))
  }

  #fetched(partition: StandInPartition): void {
    partition.commit()
    this.completeWaiting()
  }
}
