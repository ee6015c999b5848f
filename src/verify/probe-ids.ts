/**
 * Ids with which to ask each coordinator whether it serves. Kafka's listings leave out a partition of an internal topic that has
 * no leader, or that its leader could not load, and no request asks for a partition itself.
 */

import { createHash } from 'node:crypto'
import { partitionOfId } from '../broker/coordinator/partition-of-id.ts'

/** Each try finds a given partition with a chance of one in their number. */
const TRIES_PER_PARTITION = 100

/** Returns an unused id for each partition, by its index. `keyOf` gives the text whose hash selects the partition. */
export function probeIds(partitions: number, keyOf = (id: string) => id): ReadonlyMap<number, string> {
  const ids = new Map<number, string>()
  for (let tried = 0; ids.size < partitions && tried < partitions * TRIES_PER_PARTITION; tried++) {
    // Java's hashes of similar ids would miss some partitions.
    const id = `samsa-probe-${createHash('sha256').update(String(tried)).digest('base64url').slice(0, 20)}`
    ids.set(partitionOfId(keyOf(id), partitions), id)
  }
  return ids
}
