/** Loads a metadata snapshot into a receiver, in slices, or only verifies it. */

import type { QuorumControlRecord } from '../../../protocol/quorum-control-records.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { kraftVersionProblem } from '../kraft-version.ts'
import type { SnapshotReceiver } from '../quorum.ts'
import type { Voter } from '../voters/voter-set.ts'
import { SnapshotError } from './snapshot-error.ts'
import { snapshotPath } from './snapshot-files.ts'
import type { SnapshotId } from './snapshot-id.ts'
import { readSnapshot, type SnapshotReadDone } from './snapshot-reader.ts'

/**
 * Passes all records of a snapshot to the receiver, and calls its `voters` and `complete` before the promise resolves.
 * @throws {SnapshotError | DiskError} if the snapshot is unreadable or incomplete.
 */
export async function loadSnapshotInto(
  receiver: SnapshotReceiver & { voters?(voters: readonly Voter[]): void },
  world: World,
  directory: string,
  id: SnapshotId,
): Promise<void> {
  const path = snapshotPath(directory, id)
  let timestamp = -1
  let voters: readonly Voter[] = []
  await promised<void>(world.promises, (done) =>
    readSnapshot(
      world,
      path,
      {
        records: (slice) => receiver.records(slice),
        control: (record) => {
          refuseUnserved(path, record)
          if (record.type === 'SNAPSHOT_HEADER') timestamp = record.lastContainedLogTimestamp
          if (record.type === 'KRAFT_VOTERS') voters = record.voters
        },
      },
      (error) => done(error, undefined),
    ),
  )
  receiver.voters?.(voters)
  receiver.complete(timestamp)
}

/** Checks that a snapshot is complete and supported, without keeping its records. `onSlice` reports progress. */
export function checkSnapshot(world: World, path: string, onSlice: () => void, done: SnapshotReadDone): void {
  readSnapshot(world, path, { records: onSlice, control: (record) => refuseUnserved(path, record) }, done)
}

function refuseUnserved(path: string, record: QuorumControlRecord): void {
  const problem = kraftVersionProblem(record)
  if (problem !== undefined) throw new SnapshotError('UNSUPPORTED', path, problem)
}
