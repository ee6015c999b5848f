/**
 * Deletes the first records of one replica: on a leader for DeleteRecords, and on a follower because its leader has (KIP-107).
 *
 * It flushes the records to delete, advances the log start offset, and checkpoints it. Retention removes the files later.
 *
 * It fails if the replica's role changes or the disk is full. The start offset may then have moved, and a crash may move it
 * back. Any other disk failure halts the broker.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { assert } from '../../world/assert.ts'
import type { DiskError } from '../../world/disk.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { PartitionSurroundings } from './partition-surroundings.ts'
import type { DeletionStep } from './rules.ts'

export interface RecordDeletion {
  readonly replica: {
    readonly log: PartitionLog
    readonly highWatermark: number
    readonly removalError: ErrorCode | undefined
  }
  /** The first offset to keep. */
  readonly offset: number
  readonly directory: PartitionSurroundings['directory']
  readonly steps: readonly DeletionStep[]
  /** Whether the replica still has the role in which the deletion began. */
  readonly isCurrent: () => boolean
  /** Ends the fetches that wait below the new start offset. */
  readonly startMoved?: () => void
}

/** Gets the partition's low watermark, or an error. */
export type DeletionDone = (
  outcome: { readonly lowWatermark: number } | { readonly errorCode: ErrorCode; readonly error?: DiskError },
) => void

/** Runs the deletion. `done` may be called synchronously. */
export function deleteRecords(deletion: RecordDeletion, done: DeletionDone): void {
  const { replica, offset } = deletion
  assert(offset >= 0 && offset <= replica.highWatermark, 'only records below the high watermark are deleted')
  takeStep(deletion, 0, done)
}

function takeStep(deletion: RecordDeletion, index: number, done: DeletionDone): void {
  const { replica, offset, directory, steps } = deletion
  const { log } = replica
  if (replica.removalError !== undefined) return done({ errorCode: replica.removalError })
  const next = (): void => takeStep(deletion, index + 1, done)
  switch (steps[index]) {
    case 'flush':
      // A segment that rolled meanwhile has a producer snapshot that needs another flush.
      return log.recoveryPoint >= Math.min(offset, log.endOffset)
        ? next()
        : log.flush(() => takeStep(deletion, index, done))
    case 'move-start':
      if (!deletion.isCurrent() || offset > replica.highWatermark)
        return done({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER })
      if (offset > log.startOffset) log.moveStart(offset, 'keep')
      deletion.startMoved?.()
      return next()
    case 'checkpoint-start':
      return directory.checkpointStart(log, (error) => {
        if (error === undefined) return next()
        directory.haltUnlessFull(error)
        done({ errorCode: errorCode.KAFKA_STORAGE_ERROR, error })
      })
    case undefined: {
      const isCheckpointed = steps.includes('checkpoint-start')
      return done({ lowWatermark: isCheckpointed ? directory.checkpointedStart(log) : log.startOffset })
    }
  }
}
