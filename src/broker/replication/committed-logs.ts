/** The cleaner's view of this broker's logs: the committed end of each, and whether all replicas are in sync. */

import { isCompacted } from '../config/topic-settings.ts'
import type { CommittedLog } from '../log/cleaner/dirtiness.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Partition } from './partition.ts'

/** For each log of a compacted topic, a function that returns its current state. */
export function* committedLogs(
  partitions: Iterable<Partition>,
  image: MetadataImage,
): Generator<() => CommittedLog, void> {
  for (const partition of partitions) {
    const { log } = partition
    const now = (): CommittedLog => {
      return { log, highWatermark: partition.highWatermark, areAllInSync: areAllInSync(partition, image) }
    }
    if (isCompacted(log.config)) yield now
  }
}

function areAllInSync(partition: Partition, image: MetadataImage): boolean {
  const { replicas, isr } = image.topicById(partition.topicId)?.partitions[partition.index] ?? {}
  if (replicas === undefined || isr === undefined) return false
  // The leader learns of an ISR shrink from the controller's response before the image has it.
  return replicas.every((id) => isr.includes(id) && (!partition.isLeader || partition.asLeader.isInSync(id)))
}
