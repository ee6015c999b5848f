/**
 * The first metadata records of a new cluster. They come from a bootstrap checkpoint if the tool that formatted the
 * directory wrote one, and from samsa's default feature levels otherwise.
 *
 * Every controller reads and validates the file at startup, before anything is written. An unsupported record or
 * feature level, or a corrupt file, fails the startup. The first active controller of an empty log appends the records
 * atomically. KIP-778.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { DirectoryError } from '../log/directory/meta-properties.ts'
import { ELIGIBLE_LEADER_REPLICAS, INITIAL_LEVELS, METADATA_VERSION } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { MetadataError } from '../metadata/metadata-error.ts'
import { BOOTSTRAP_FILE, BOOTSTRAP_SNAPSHOT, readBootstrap } from '../quorum/snapshots/bootstrap-checkpoint.ts'
import { SnapshotError } from '../quorum/snapshots/snapshot-error.ts'
import { ClusterState } from './cluster-state.ts'
import type { Controller } from './controller.ts'
import { minInSyncOfCluster } from './eligible-replicas-settings.ts'

/** The records that finalize these levels. metadata.version comes first, as in Kafka, and level 0 is omitted. */
export function featureRecords(levels: ReadonlyMap<string, number>): readonly MetadataRecord[] {
  const names = [METADATA_VERSION, ...[...levels.keys()].filter((name) => name !== METADATA_VERSION)]
  return names.flatMap((name) => {
    const featureLevel = levels.get(name) ?? 0
    return featureLevel === 0 ? [] : [{ type: 'FeatureLevelRecord' as const, version: 0, name, featureLevel }]
  })
}

/** Reads and validates the bootstrap records. @throws {DirectoryError | DiskError} if they are unusable. */
export async function firstRecords(world: World): Promise<readonly MetadataRecord[]> {
  for (const path of [BOOTSTRAP_FILE, BOOTSTRAP_SNAPSHOT]) {
    const found = await promised<readonly MetadataRecord[] | undefined>(world.promises, (done) =>
      readBootstrap(
        world,
        (error, records) =>
          done(error instanceof SnapshotError ? unusable(path, error.problem, error) : error, records),
        path,
      ),
    )
    // The snapshot may have only the first voters.
    if (found === undefined || (path === BOOTSTRAP_SNAPSHOT && found.length === 0)) continue
    judge(path, found)
    return found
  }
  return featureRecords(INITIAL_LEVELS)
}

/**
 * Writes the bootstrap records, unless the log already has them. With eligible leader replicas enabled, it also sets
 * the cluster's `min.insync.replicas` to this node's static value.
 */
export function bootstrap(controller: Controller, image: MetadataImage, records: readonly MetadataRecord[]): void {
  if (image.features().size > 0) return
  const isTracked = records.some(
    (record) => record.type === 'FeatureLevelRecord' && record.name === ELIGIBLE_LEADER_REPLICAS,
  )
  const minInSync = isTracked ? [minInSyncOfCluster(controller.options.settings)] : []
  // The file's own records come later, so they override that value.
  const [level, ...others] = records
  controller.decide([level!, ...minInSync, ...others], () => undefined)
}

/** Validates the records by applying them to a temporary state. @throws {DirectoryError} */
function judge(path: string, records: readonly MetadataRecord[]): void {
  const state = new ClusterState()
  try {
    for (const [offset, record] of records.entries()) state.apply(record, offset)
  } catch (error) {
    if (error instanceof MetadataError) throw unusable(path, error.message, error)
    throw error
  }
  if (state.featureLevel(METADATA_VERSION) === 0) throw unusable(path, `it does not set ${METADATA_VERSION}`)
}

function unusable(path: string, problem: string, cause?: unknown): DirectoryError {
  const advice = 'format an empty directory with feature levels that samsa supports, or restore the file'
  return new DirectoryError(`${path} cannot be used: ${problem}; ${advice}`, { cause })
}
