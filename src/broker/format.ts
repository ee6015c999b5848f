/**
 * Formats a log directory for one node, as Kafka's storage tool does. It writes `bootstrap.checkpoint` with the initial feature
 * levels and SCRAM credentials, the initial voters of a dynamic quorum, and then `meta.properties`, which marks the directory as
 * formatted. After a crash in between, the directory can be formatted again.
 *
 * A formatted directory is never changed, except that a static voter which waits for admission (`quorum/admission.ts`) may then
 * vote. KIP-631, KIP-778, KIP-853, KIP-900.
 */

import { METADATA_PARTITION } from '../protocol/constants.ts'
import type { Uuid } from '../protocol/uuid.ts'
import { promised } from '../world/promises.ts'
import type { World } from '../world/world.ts'
import { featureRecords } from './controller/bootstrap.ts'
import { type ScramUser, scramUserRecords } from './controller/scram-credentials.ts'
import { takeDirectory } from './log/directory/directory-lock.ts'
import { type DroppedSettings, readDroppedSettings, writeDroppedSettings } from './log/directory/dropped-settings.ts'
import {
  checkBelonging,
  DirectoryError,
  type MetaProperties,
  readMetaProperties,
  refuseForeignFiles,
  writeMetaProperties,
} from './log/directory/meta-properties.ts'
import { portableDisk } from './log/directory/portable-disk.ts'
import { newClusterId, newUuid } from './log/directory/uuids.ts'
import { isJoining, unmarkJoining } from './log/directory/voter-markers.ts'
import { logRules } from './log/rules.ts'
import {
  INITIAL_LEVELS,
  levelProblem,
  levelsWith,
  METADATA_VERSION,
  RELEASES,
  SERVED_FEATURES,
} from './metadata/features.ts'
import { KRAFT_VERSION, KRAFT_VERSIONS } from './quorum/kraft-version.ts'
import { BOOTSTRAP_FILE, writeBootstrap } from './quorum/snapshots/bootstrap-checkpoint.ts'
import { snapshotRules } from './quorum/snapshots/rules.ts'
import { hasOnlyInitialSnapshot, writeInitialVoters } from './quorum/voters/initial-voters.ts'
import type { Voter } from './quorum/voters/voter-set.ts'

export interface FormatOptions {
  readonly nodeId: number
  readonly clusterId: string
  /** Default: `INITIAL_LEVELS`. */
  readonly levels?: ReadonlyMap<string, number>
  /** Valid credentials that the cluster starts with. Default: none. */
  readonly scramUsers?: readonly ScramUser[]
  /** The first voters of a dynamic quorum. If this node is one, the directory gets the id that is listed for it. Default: none. */
  readonly initialVoters?: readonly InitialVoter[]
  /** Whether to accept an already formatted directory without changing it. Default: false. */
  readonly ignoreFormatted?: boolean
}

export type InitialVoter = Omit<Voter, 'kRaftVersionFeature'>

/** The requested initial feature levels are invalid. The message lists the valid ones. */
export class FeatureChoiceError extends Error {
  override readonly name = 'FeatureChoiceError'
}

/**
 * Computes the initial levels from a release name and individual features. A feature overrides the release's level, but
 * metadata.version cannot be given together with a release. @throws {FeatureChoiceError}
 */
export function chosenLevels(
  release: string | undefined,
  features: ReadonlyMap<string, number>,
  isDynamic = false,
): ReadonlyMap<string, number> {
  if (release !== undefined && features.has(METADATA_VERSION)) {
    throw new FeatureChoiceError(
      `a release and ${METADATA_VERSION} both set the metadata version; give only one of them`,
    )
  }
  const metadataVersion = release === undefined ? features.get(METADATA_VERSION) : RELEASES.get(release)
  if (release !== undefined && metadataVersion === undefined) {
    throw new FeatureChoiceError(`unknown release ${release}; supported are: ${[...RELEASES.keys()].join(', ')}`)
  }
  const levels = new Map(metadataVersion === undefined ? INITIAL_LEVELS : levelsWith(metadataVersion))
  for (const [name, level] of features) {
    const problem = levelProblem(SERVED_FEATURES, name, level)
    if (problem !== undefined) throw new FeatureChoiceError(`a new cluster cannot use these features: ${problem}`)
    if (name !== KRAFT_VERSION || (level === 0 && !isDynamic)) levels.set(name, level)
    else if (level === 0 || !isDynamic) {
      throw new FeatureChoiceError(
        `${name} is 1 for a dynamic quorum (--standalone, --initial-controllers or --no-initial-controllers) and 0 for a static one; remove ${name}=${level}`,
      )
    }
  }
  return levels
}

/**
 * Formats the directory atomically and durably.
 * @throws {DirectoryError} without changing anything, if it is already formatted or has unrelated files.
 * @throws {DiskError} if it cannot be written.
 */
export async function formatDirectory(machine: World, options: FormatOptions): Promise<'formatted' | 'was-formatted'> {
  const world = { ...machine, disk: portableDisk(machine.disk, logRules) }
  const lock = await takeDirectory(world)
  try {
    const { nodeId, clusterId, levels = INITIAL_LEVELS, ignoreFormatted = false, initialVoters = [] } = options
    const voters = initialVoters.map((voter) => ({ kRaftVersionFeature: KRAFT_VERSIONS, ...voter }))
    const leftovers = voters.length > 0 && hasOnlyInitialSnapshot(world.disk) ? [METADATA_PARTITION] : []
    const properties = await readMetaProperties(world)
    if (properties !== undefined) {
      if (!ignoreFormatted && (voters.length > 0 || !isJoining(world.disk))) throw alreadyFormatted(properties)
      checkBelonging(properties, { nodeId, clusterId })
      if (ignoreFormatted) return 'was-formatted'
    } else refuseForeignFiles(world, [BOOTSTRAP_FILE, `${BOOTSTRAP_FILE}.part`, ...leftovers])
    const records = [...featureRecords(levels), ...(await scramUserRecords(world, options.scramUsers ?? []))]
    await promised<void>(world.promises, (done) =>
      writeBootstrap(world, snapshotRules, records, (error) => done(error, undefined)),
    )
    if (voters.length > 0) await writeInitialVoters(world, voters)
    const listed = voters.find(({ voterId }) => voterId === nodeId)?.voterDirectoryId
    await writeMetaProperties(world, properties ?? { nodeId, clusterId, directoryId: listed ?? newUuid(world.random) })
    if (isJoining(world.disk)) {
      await promised<void>(world.promises, (done) => unmarkJoining(world.disk, (error) => done(error, undefined)))
    }
    return 'formatted'
  } finally {
    lock?.release()
  }
}

/** Generates a random id for a new cluster. It can also be the id of a directory. */
export function randomUuid(world: World): Uuid {
  return newClusterId(world.random)
}

/**
 * Reads `meta.properties`. Returns undefined if the directory is not formatted. @throws {DirectoryError} if it is
 * unreadable.
 */
export function directoryInfo(world: World): Promise<MetaProperties | undefined> {
  return readMetaProperties(world)
}

function alreadyFormatted({ nodeId, clusterId }: MetaProperties): DirectoryError {
  return new DirectoryError(
    `it is already formatted, for node ${nodeId} of cluster ${clusterId}; nothing was changed. Use --ignore-formatted to accept this`,
  )
}

/**
 * Makes a stopped node delete dynamic settings at its next start, in addition to those that were dropped before. Returns undefined if the
 * directory is not formatted. @throws {DirectoryError | DiskError}
 */
export async function dropAtNextStart(machine: World, dropped: DroppedSettings): Promise<MetaProperties | undefined> {
  const meta = await directoryInfo(machine)
  if (meta === undefined) return undefined
  const world = { ...machine, disk: portableDisk(machine.disk, logRules) }
  const lock = await takeDirectory(world)
  try {
    const earlier = await readDroppedSettings(world)
    const joined = (scope: keyof DroppedSettings) => [...new Set([...(earlier?.[scope] ?? []), ...dropped[scope]])]
    await writeDroppedSettings(world, { own: joined('own'), allBrokers: joined('allBrokers') })
    return meta
  } finally {
    lock?.release()
  }
}
