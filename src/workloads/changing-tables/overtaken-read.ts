/**
 * A read of a compacted partition is not atomic. As in Kafka, a reader may receive an old value and then miss its tombstone, if
 * the tombstone's `delete.retention.ms` is over and the cleaner removes both during the read.
 */

import { type Compaction, type Release, releasedBy } from '../checker/releases.ts'
import type { Key } from '../history/operation.ts'

export interface PartitionRead {
  readonly key: Key
  readonly beganUs: number
  readonly endedUs: number
}

/** Whether the cleaner replaced the segments of both records during the read, and was allowed to remove the tombstone. */
export function isOvertaken(
  releases: readonly Release[],
  { key, beganUs, endedUs }: PartitionRead,
  valueOffset: number,
  tombstoneOffset: number,
): boolean {
  const cleanings = releasedBy(releases, 'compaction').filter((one) => one.key === key)
  const replaces = ({ endOffset, swaps = [] }: Compaction, offset: number): boolean => {
    const swap = swaps.find((one) => one.baseOffset <= offset && offset < one.endOffset)
    return offset < endOffset && swap !== undefined && beganUs < swap.atUs && swap.atUs < endedUs
  }
  return (
    cleanings.some((one) => replaces(one, valueOffset)) &&
    cleanings.some((one) => one.includesDeletions && replaces(one, tombstoneOffset))
  )
}
