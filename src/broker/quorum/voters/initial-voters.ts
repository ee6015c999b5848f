/**
 * The voters with which a dynamic quorum starts. Formatting writes them to a snapshot that covers no records, and the first
 * leader copies them to the log. KIP-853.
 */

import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Disk } from '../../../world/disk.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { syncDirectory } from '../../log/files.ts'
import { snapshotRules } from '../snapshots/rules.ts'
import { INITIAL_SNAPSHOT, snapshotFileName } from '../snapshots/snapshot-id.ts'
import { loadSnapshotInto } from '../snapshots/snapshot-loading.ts'
import { writeSnapshot } from '../snapshots/snapshot-writer.ts'
import { firstVoterRecords, type Voter } from './voter-set.ts'

const NAME = snapshotFileName(INITIAL_SNAPSHOT)

/** The directory of the metadata log must exist. */
export function hasInitialSnapshot(disk: Disk): boolean {
  return disk.list(METADATA_PARTITION).some(({ name }) => name === NAME)
}

/** Whether the directory of the metadata log exists, with nothing but what `writeInitialVoters` leaves. */
export function hasOnlyInitialSnapshot(disk: Disk): boolean {
  if (!disk.list('').some(({ name }) => name === METADATA_PARTITION)) return false
  return disk.list(METADATA_PARTITION).every(({ name }) => name.startsWith(NAME))
}

/** Returns no voters if the snapshot has none. @throws {SnapshotError | DiskError} */
export async function readInitialVoters(world: World): Promise<readonly Voter[]> {
  let found: readonly Voter[] = []
  const voters = (members: readonly Voter[]): void => {
    found = members
  }
  await loadSnapshotInto(
    { voters, records: () => undefined, complete: () => undefined },
    world,
    METADATA_PARTITION,
    INITIAL_SNAPSHOT,
  )
  return found
}

/** Writes the snapshot durably, in a directory that has no metadata log. @throws {DiskError} */
export async function writeInitialVoters(world: World, voters: readonly Voter[]): Promise<void> {
  if (!hasOnlyInitialSnapshot(world.disk)) world.disk.makeDirectory(METADATA_PARTITION)
  await syncDirectory(world, '')
  const place = { world, rules: snapshotRules, directory: METADATA_PARTITION, name: NAME }
  const content = { epoch: 0, lastContainedTimestamp: 0, records: [].values(), quorum: firstVoterRecords(voters) }
  await promised<void>(world.promises, (done) => writeSnapshot(place, content, (error) => done(error, undefined)))
}
