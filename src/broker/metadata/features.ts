/**
 * The features that a cluster can finalize, and the release names for the levels of `metadata.version`.
 *
 * A level is _served_ if samsa implements it; only served levels are advertised to clients. The other listed
 * levels are accepted and preserved, so that a node can join a cluster that Kafka 4.4 formatted. Unlisted levels are
 * refused, because they may change the meaning of records. Levels 25 (4.0-IV3) to 29 (4.2-IV1) of metadata.version use
 * the same records, and differ only in the Fetch and ListOffsets versions between brokers. KIP-584, KIP-778, KIP-1022.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { KRAFT_VERSION, KRAFT_VERSIONS } from '../quorum/kraft-version.ts'
import { MetadataError } from './metadata-error.ts'

export interface Feature {
  readonly name: string
  /** 0 means that the feature can be disabled. */
  readonly min: number
  readonly max: number
  /** The highest level that samsa implements, if that is below `max`. */
  readonly servedMax?: number
}

export const METADATA_VERSION = 'metadata.version'
/** Enables the new consumer group protocol. KIP-848. */
export const GROUP_VERSION = 'group.version'
/** Level 1 stores flexible records, and level 2 ends every transaction with a new producer epoch. KIP-890. */
export const TRANSACTION_VERSION = 'transaction.version'
/** Level 1 enables share groups (KIP-932). Level 2 adds their dead-letter queues (KIP-1191). */
export const SHARE_VERSION = 'share.version'
/** KIP-966. */
export const ELIGIBLE_LEADER_REPLICAS = 'eligible.leader.replicas.version'

/** The levels of metadata.version that change what records can contain. No downgrade may undo one of them. */
export const LEVEL_OF = { cordonedDirectories: 30, aclSubnets: 32, controllerUnregistration: 33 } as const

/** The features that a node accepts and lists in its registration. */
export const SUPPORTED_FEATURES: readonly Feature[] = [
  { name: METADATA_VERSION, min: 25, max: 33 },
  { name: ELIGIBLE_LEADER_REPLICAS, min: 0, max: 1 },
  { name: GROUP_VERSION, min: 0, max: 1 },
  { name: KRAFT_VERSION, min: 0, max: KRAFT_VERSIONS.maxSupportedVersion },
  { name: SHARE_VERSION, min: 0, max: 2, servedMax: 1 },
  { name: 'streams.version', min: 0, max: 1, servedMax: 0 },
  { name: TRANSACTION_VERSION, min: 0, max: 2 },
]

/** `SUPPORTED_FEATURES` in the format of broker and controller registrations. */
export const REGISTERED_FEATURES = SUPPORTED_FEATURES.map(({ name, min, max }) => ({
  name,
  minSupportedVersion: min,
  maxSupportedVersion: max,
}))

/** The features that are advertised to clients, and that clients can finalize. */
export const SERVED_FEATURES: readonly Feature[] = SUPPORTED_FEATURES.map(({ name, min, max, servedMax = max }) => ({
  name,
  min,
  max: servedMax,
})).filter(({ max }) => max > 0)

/** The default levels of a new cluster: those of Kafka 4.2, for the served features. */
export const INITIAL_LEVELS: ReadonlyMap<string, number> = levelsWith(29)

/** The served features that Kafka finalizes in a new cluster with this metadata.version. */
export function levelsWith(metadataVersion: number): ReadonlyMap<string, number> {
  const levels = new Map([
    [METADATA_VERSION, metadataVersion],
    [GROUP_VERSION, 1],
    [TRANSACTION_VERSION, 2],
  ])
  // From 4.1-IV0 on.
  if (metadataVersion >= 26) levels.set(ELIGIBLE_LEADER_REPLICAS, 1)
  // From 4.2-IV0 on.
  if (metadataVersion >= 28) levels.set(SHARE_VERSION, 1)
  return levels
}

/** The release names that Kafka's tools accept, with their level of metadata.version. */
export const RELEASES: ReadonlyMap<string, number> = new Map([
  ['4.0', 25],
  ['4.0-IV3', 25],
  ['4.1-IV0', 26],
  ['4.1', 27],
  ['4.1-IV1', 27],
  ['4.2-IV0', 28],
  ['4.2', 29],
  ['4.2-IV1', 29],
  ['4.3', 30],
  ['4.3-IV0', 30],
  ['4.4-IV0', 31],
  ['4.4-IV1', 32],
  ['4.4', 33],
  ['4.4-IV2', 33],
])

/** Says how to reach a level of metadata.version. Returns undefined if the cluster has reached it. */
export function missingUpgrade(state: { featureLevel(name: string): number }, level: number): string | undefined {
  if (state.featureLevel(METADATA_VERSION) >= level) return undefined
  const [release] = [...RELEASES].findLast(([, each]) => each === level)!
  return `${METADATA_VERSION} ${release}; run kafka-features.sh upgrade --feature ${METADATA_VERSION}=${level}`
}

/**
 * Says why `features` does not allow this level. Returns undefined if it does. An unlisted feature only allows level 0,
 * which means disabled.
 */
export function levelProblem(features: readonly Feature[], name: string, level: number): string | undefined {
  const { min, max } = features.find((feature) => feature.name === name) ?? { min: 0, max: 0 }
  if (level >= min && level <= max) return undefined
  const known = max === 0 ? 'which is not supported' : `and levels ${min} to ${max} are supported`
  return `${name} is set to level ${level}, ${known}`
}

/** @throws {MetadataError} if the record sets an unsupported feature level, after which later records could be misread. */
export function refuseUnsupported(record: MetadataRecord): void {
  if (record.type !== 'FeatureLevelRecord') return
  const problem = levelProblem(SUPPORTED_FEATURES, record.name, record.featureLevel)
  if (problem === undefined) return
  const releases = record.name === METADATA_VERSION ? ': those of Kafka 4.0 to 4.4' : ''
  throw new MetadataError(
    `this node cannot join the cluster: ${problem}${releases}; keep running the Kafka version that set it, or use another directory`,
  )
}
