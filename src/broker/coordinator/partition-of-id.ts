/**
 * Maps a group id or transactional id to a partition of its internal topic. It uses Kafka's formula,
 * `abs(id.hashCode()) % partitions` with Java's hash of UTF-16 code units, so that samsa and Kafka find each other's
 * records.
 */

import { javaHash } from '../config/java-order.ts'

/** In [0, partitions). */
export function partitionOfId(id: string, partitions: number): number {
  const hash = javaHash(id)
  // The absolute value of the smallest int32 is not an int32. Kafka uses 0.
  return hash === -0x8000_0000 ? 0 : Math.abs(hash) % partitions
}
