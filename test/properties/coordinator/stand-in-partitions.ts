/** What coordinators use of `Partitions`. It follows the image, and notifies watchers only in `completeWaiting`, as the real one does. */

import type { MetadataImage } from '../../../src/broker/metadata/image.ts'
import { ensure } from '../harness/property.ts'
import type { LogHost } from './stand-in-log.ts'
import { NODE, StandInPartition } from './stand-in-partition.ts'

export class StandInPartitions {
  readonly all: StandInPartition[] = []
  readonly #host: LogHost
  readonly #changed = new Set<StandInPartition>()
  readonly #watchers = new Map<string, (partition: StandInPartition) => void>()

  constructor(image: MetadataImage, host: LogHost) {
    this.#host = host
    const around = { ...host, changed: (partition: StandInPartition) => this.#changed.add(partition) }
    const followed = new Set<object>()
    image.onPublished(() => {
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

  watch(topic: string, changed: (partition: StandInPartition) => void): void {
    this.#watchers.set(topic, changed)
  }

  completeWaiting(): void {
    for (const partition of this.#changed) {
      this.#changed.delete(partition)
      if (partition.commits === 'soon' && partition.canCommit)
        this.#host.clock.setTimer(0, () => this.#fetched(partition))
      this.#watchers.get(partition.topic)?.(partition)
    }
  }

  deleteRecords(partition: StandInPartition, offset: number): void {
    ensure(
      partition.isLeader && offset <= partition.highWatermark,
      'only a leader deletes records, and only committed ones',
    )
    partition.log.moveStart(offset)
  }

  #fetched(partition: StandInPartition): void {
    partition.commit()
    this.completeWaiting()
  }
}
