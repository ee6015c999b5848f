/**
 * `bootstrap.checkpoint` holds the first records of a new cluster. Formatting writes it to the root of the log
 * directory, in snapshot format, and the first active controller appends its records. KIP-778.
 *
 * Kafka 4.4 writes no such file. It puts the records into the snapshot at offset 0 of the metadata log.
 */

import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { MetadataRecord, MetadataRecordInput } from '../../../protocol/metadata-records/table.ts'
import { DiskError } from '../../../world/disk.ts'
import type { World } from '../../../world/world.ts'
import type { SnapshotRules } from './rules.ts'
import type { SnapshotError } from './snapshot-error.ts'
import { INITIAL_SNAPSHOT, snapshotFileName } from './snapshot-id.ts'
import { readSnapshot } from './snapshot-reader.ts'
import { writeSnapshot } from './snapshot-writer.ts'

/** The file name, in the root of the log directory. */
export const BOOTSTRAP_FILE = 'bootstrap.checkpoint'

/** Where Kafka 4.4 has the records. */
export const BOOTSTRAP_SNAPSHOT = `${METADATA_PARTITION}/${snapshotFileName(INITIAL_SNAPSHOT)}`

/** Passes the records to `done`, or undefined if the file does not exist. */
export function readBootstrap(
  world: World,
  done: (error: SnapshotError | DiskError | undefined, records: readonly MetadataRecord[] | undefined) => void,
  path = BOOTSTRAP_FILE,
): void {
  const found: MetadataRecord[] = []
  const visitor = { records: (records: readonly MetadataRecord[]) => void found.push(...records) }
  readSnapshot(world, path, visitor, (error) => {
    if (error instanceof DiskError && error.code === 'NOT_FOUND') done(undefined, undefined)
    else done(error, error === undefined ? found : undefined)
  })
}

/** Writes the file atomically and durably, replacing any existing one. */
export function writeBootstrap(
  world: World,
  rules: SnapshotRules,
  records: readonly MetadataRecordInput[],
  done: (error: DiskError | undefined) => void,
): void {
  const place = { world, rules, directory: '', name: BOOTSTRAP_FILE }
  writeSnapshot(place, { epoch: 0, lastContainedTimestamp: 0, records: records.values() }, done)
}
