/**
 * Decides who a starting node is. A controller without a metadata log may be new, or may have lost the log and with it what it has
 * promised. Its directory then gets a marker or a new id, so that the quorum does not take it for its former self.
 * KIP-853, docs/internals/decisions/0028-empty-voters.md.
 */

import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Disk } from '../../../world/disk.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { DYNAMIC_MARKER, RECOVERY_POINTS } from './file-names.ts'
import { type Belonging, type MetaProperties, openMetaProperties, renewDirectoryId } from './meta-properties.ts'
import { markDynamic, markJoining, wasDynamic } from './voter-markers.ts'

export interface IdentityOptions extends Belonging {
  readonly world: World
  /** Whether the node must be admitted to the quorum if it has no metadata log, unless the user has formatted it. Default: false. */
  readonly needsAdmission?: boolean
  /** Whether the settings make the node a controller of a dynamic quorum. Default: false. */
  readonly isDynamic?: boolean
  /** Called before an empty directory is formatted. */
  readonly onFormat?: (properties: MetaProperties) => void
}

/** The properties of the directory, which is formatted if it is empty. @throws {DirectoryError | DiskError} */
export async function openIdentity(options: IdentityOptions): Promise<MetaProperties> {
  const { world, needsAdmission = false, isDynamic = false, mayFound = true } = options
  const meta = await openMetaProperties(world, options, async (properties) => {
    options.onFormat?.(properties)
    // Without a given cluster id, the node generates one that no other quorum has.
    if (needsAdmission && options.clusterId !== undefined) await markJoining(world)
  })
  if (!hasLostMetadataLog(world.disk)) return meta
  if (isDynamic || (mayFound && wasDynamic(world.disk))) {
    await promised<void>(world.promises, (done) => markDynamic(world.disk, (error) => done(error, undefined)))
    return renewDirectoryId(world, meta)
  }
  if (needsAdmission) await markJoining(world)
  return meta
}

/** Whether a node has run in this directory, but its metadata log is gone. */
function hasLostMetadataLog(disk: Disk): boolean {
  const namesIn = (path: string): string[] => disk.list(path).map(({ name }) => name)
  const names = namesIn('')
  const files = names.includes(METADATA_PARTITION) ? namesIn(METADATA_PARTITION) : []
  // The snapshot at offset 0 comes from formatting. By its voters, the first controller would found the quorum again.
  if (names.includes(DYNAMIC_MARKER)) return !files.some((name) => /\.log$|[1-9].*\.checkpoint$/.test(name))
  return names.includes(RECOVERY_POINTS) && !files.some((name) => /\.(log|checkpoint)$/.test(name))
}
