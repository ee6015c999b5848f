/**
 * Takes a snapshot of an image: freezes it at once, and writes it in slices while the image keeps changing.
 * `snapshot-keeper.ts` decides when.
 */

import { assert } from '../../world/assert.ts'
import type { DiskError } from '../../world/disk.ts'
import type { World } from '../../world/world.ts'
import type { Observer } from '../observe/observer.ts'
import type { SnapshotRules } from '../quorum/snapshots/rules.ts'
import { type SnapshotId, snapshotFileName } from '../quorum/snapshots/snapshot-id.ts'
import { writeSnapshot } from '../quorum/snapshots/snapshot-writer.ts'
import { firstVoterRecords, type Voter } from '../quorum/voters/voter-set.ts'
import type { MetadataImage } from './image.ts'

export interface SnapshotOptions {
  readonly world: World
  readonly observer: Observer
  readonly rules: SnapshotRules
  /** The directory of the metadata log. */
  readonly directory: string
  /** The time of the last record in the image, in milliseconds since the Unix epoch. */
  readonly lastContainedTimestamp: number
  /** See `SnapshotContent`. */
  readonly batchRecords?: number
  /** The voters of a dynamic quorum at the image's offset. Default: none. */
  readonly voters?: readonly Voter[]
}

/**
 * Starts writing a snapshot of a non-empty image and returns its id. Calls `done` once it is durable. After an error,
 * the older snapshots remain. Only one snapshot may be written at a time.
 */
export function takeSnapshot(
  { world, observer, rules, directory, lastContainedTimestamp, batchRecords, voters = [] }: SnapshotOptions,
  image: MetadataImage,
  done: (error: DiskError | undefined) => void,
): SnapshotId {
  const frozen = image.freeze()
  assert(frozen.endOffset > 0, 'a snapshot covers at least one record')
  const id = rules.idOf({ offset: frozen.endOffset - 1, epoch: frozen.epoch })
  const place = { world, rules, directory, name: snapshotFileName(id) }
  const quorum = firstVoterRecords(voters)
  const content = { quorum, epoch: id.epoch, lastContainedTimestamp, records: frozen.records(), batchRecords }
  writeSnapshot(place, content, (error) => {
    if (error === undefined && observer.watching) observer.tell({ type: 'SnapshotWritten', ...id })
    done(error)
  })
  return id
}
