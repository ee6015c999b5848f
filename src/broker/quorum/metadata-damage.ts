/**
 * Decides what a starting node does about damage in its metadata log.
 *
 * A voter's records may be the majority that a commit rests on. If it truncated them, it could help to elect a leader without them, so
 * a controller does not start. A broker only copies the log, and fetches it again. Damage below a snapshot costs nothing.
 */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { batchBaseOffset, batchLeaderEpoch, isControlBatch } from '../../protocol/record-batch.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import { DirectoryError } from '../log/directory/meta-properties.ts'
import type { Doubt } from '../log/log-parts.ts'
import type { PartitionLog } from '../log/partition-log.ts'

/** No checksum covers a batch's epoch, but each epoch of this log begins with the control record of its leader. */
export class EpochOrder {
  doubt: Doubt | undefined
  #previous: { readonly epoch: number; readonly offset: number } | undefined

  add(bytes: Uint8Array, at: number): void {
    const epoch = batchLeaderEpoch(bytes, at)
    const offset = batchBaseOffset(bytes, at)
    const previous = this.#previous
    if (previous !== undefined && (epoch < previous.epoch || (epoch > previous.epoch && !isControlBatch(bytes, at))))
      this.doubt ??= {
        from: previous.offset,
        reason: `a batch at offset ${previous.offset} or ${offset} has a wrong epoch`,
      }
    this.#previous = { epoch, offset }
  }
}

export interface MetadataDamage {
  readonly log: PartitionLog
  readonly directory: LogDirectory
  /** The end of the newest snapshot, or 0. */
  readonly snapshotEnd: number
  readonly mayVote: boolean
}

/** Returns whether the log now starts at the snapshot's end. @throws {DirectoryError | DiskError} */
export async function removeDamage({ log, directory, snapshotEnd, mayVote }: MetadataDamage): Promise<boolean> {
  const { from } = log.damage
  if (from === undefined) return false
  const ends = log.segments.flatMap(({ damage }) => damage.map(({ header }) => header.lastOffset))
  if ([from, ...ends].every((offset) => offset < snapshotEnd)) {
    log.moveStart(Math.min(snapshotEnd, log.endOffset), 'keep')
    return true
  }
  if (mayVote) {
    throw new DirectoryError(
      `${METADATA_PARTITION} is corrupt at offset ${from}, and a controller that voted without those records could lose committed ` +
        'metadata; see "Damaged metadata" in docs/running/recovery.md',
    )
  }
  await directory.forgetCommittedMetadata()
  await log.truncate(from)
  return false
}
