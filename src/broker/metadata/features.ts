/**
 * Features that a cluster can have finalized, and the names of releases that stand for levels of `metadata.version`.
 *
 * A feature is _served_ once what its levels promise is there; only then are clients told of it. The others are followed:
 * a cluster may have them finalized, as those have that Kafka 4.2 formats; they are kept as they are, and a node takes part
 * all the same. Levels that are not here change the meaning of records in a way that is not known. Between the levels 25
 * (4.0-IV3) and 29 (4.2-IV1) of metadata.version no record changes, only which versions of Fetch and ListOffsets brokers
 * send one another. KIP-584, KIP-778, KIP-1022.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { MetadataError } from './metadata-error.ts'

export interface Feature {
  readonly name: string
  /** 0: the feature can be off. */
  readonly min: number
  readonly max: number
  readonly isServed: boolean
}

export const METADATA_VERSION = 'metadata.version'
/** Groups of the new protocol. KIP-848. */
export const GROUP_VERSION = 'group.version'
/** KIP-966. */
export const ELIGIBLE_LEADER_REPLICAS = 'eligible.leader.replicas.version'

/** What a node can take part in, and says so when it registers. */
export const SUPPORTED_FEATURES: readonly Feature[] = [
  { name: METADATA_VERSION, min: 25, max: 29, isServed: true },
  { name: ELIGIBLE_LEADER_REPLICAS, min: 0, max: 1, isServed: true },
  { name: GROUP_VERSION, min: 0, max: 1, isServed: true },
  { name: 'share.version', min: 0, max: 1, isServed: false },
  { name: 'streams.version', min: 0, max: 1, isServed: false },
  { name: 'transaction.version', min: 0, max: 2, isServed: false },
]

/** The same, as registrations of brokers and controllers carry it. */
export const REGISTERED_FEATURES = SUPPORTED_FEATURES.map(({ name, min, max }) => ({
  name,
  minSupportedVersion: min,
  maxSupportedVersion: max,
}))

/** What clients are told of, and can have finalized. */
export const SERVED_FEATURES: readonly Feature[] = SUPPORTED_FEATURES.filter(({ isServed }) => isServed)

/** The levels that a new cluster begins with where nobody chose: those of Kafka 4.2, as far as they are served. */
export const INITIAL_LEVELS: ReadonlyMap<string, number> = levelsWith(29)

/** What else Kafka finalizes in a new cluster at a level of metadata.version, as far as it is served. */
export function levelsWith(metadataVersion: number): ReadonlyMap<string, number> {
  const levels = new Map([
    [METADATA_VERSION, metadataVersion],
    [GROUP_VERSION, 1],
  ])
  // From 4.1-IV0 on.
  if (metadataVersion >= 26) levels.set(ELIGIBLE_LEADER_REPLICAS, 1)
  return levels
}

/** Releases by the names that Kafka's tools take, with the level of metadata.version that each stands for. */
export const RELEASES: ReadonlyMap<string, number> = new Map([
  ['4.0', 25],
  ['4.0-IV3', 25],
  ['4.1-IV0', 26],
  ['4.1', 27],
  ['4.1-IV1', 27],
  ['4.2-IV0', 28],
  ['4.2', 29],
  ['4.2-IV1', 29],
])

/**
 * What is wrong with having that level finalized, given the features that count; undefined where it is one of theirs. A
 * feature that is not among them can only be off, which is level 0.
 */
export function levelProblem(features: readonly Feature[], name: string, level: number): string | undefined {
  const { min, max } = features.find((feature) => feature.name === name) ?? { min: 0, max: 0 }
  if (level >= min && level <= max) return undefined
  const known = max === 0 ? 'which is not supported' : `and levels ${min} to ${max} are supported`
  return `${name} is set to level ${level}, ${known}`
}

/** @throws {MetadataError} for a record after which nobody here knows what others mean: of an unsupported feature level. */
export function refuseUnsupported(record: MetadataRecord): void {
  if (record.type !== 'FeatureLevelRecord') return
  const problem = levelProblem(SUPPORTED_FEATURES, record.name, record.featureLevel)
  if (problem === undefined) return
  const releases = record.name === METADATA_VERSION ? ': those of Kafka 4.0 to 4.2' : ''
  throw new MetadataError(
    `the cluster cannot be followed: ${problem}${releases}; go on with the Kafka that set it, or use another directory`,
  )
}
