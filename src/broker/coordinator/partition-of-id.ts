/**
 * Maps a group id or transactional id to a partition of its internal topic. It uses Kafka's formula,
 * `abs(id.hashCode()) % partitions` with Java's hash of UTF-16 code units, so that samsa and Kafka find each other's
 * records.
 */

/** In [0, partitions). */
export function partitionOfId(id: string, partitions: number): number {
  let hash = 0
  for (let at = 0; at < id.length; at++) hash = (Math.imul(hash, 31) + id.charCodeAt(at)) | 0
  // The absolute value of the smallest int32 is not an int32. Kafka uses 0.
  return hash === -0x8000_0000 ? 0 : Math.abs(hash) % partitions
}
