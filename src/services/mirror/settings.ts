/** Every setting of a mirror, with the name that it has in MirrorMaker 2. */

import type { Compression } from '../../protocol/record-batch.ts'

export interface MirrorSettings {
  /** Short names of the clusters, without dots: `source.cluster.alias`, `target.cluster.alias`. */
  readonly sourceAlias: string
  readonly targetAlias: string
  /** Whether a copy is named `ALIAS.topic`, or as the original: `replication.policy.class`. */
  readonly policy: 'default' | 'identity'
  /** Patterns in RE2's syntax, each for a whole name: `topics`, `topics.exclude`, `groups`, `groups.exclude`. */
  readonly topics: string
  readonly excludeTopics: string
  readonly groups: string
  readonly excludeGroups: string
  /** Topic settings that are not copied, besides those that never are: `config.properties.exclude`. */
  readonly excludeSettings: string
  /** The replication factor of new topics, or −1 for the cluster's default: `replication.factor`. */
  readonly replicationFactor: number
  readonly compression: Compression
  /** The most records by which a translated offset may be too early in a log with gaps: `offset.lag.max`. */
  readonly offsetLagMax: number
  /** Whether translated offsets are committed for groups without members at the target: `sync.group.offsets.enabled`. */
  readonly syncGroups: boolean
  /** Whether positions in the source's copies of the target's topics are translated back, too. */
  readonly failback: boolean
  /** How often it looks for new topics, partitions and settings: `refresh.topics.interval.seconds`. */
  readonly refreshIntervalMs: number
  /** `emit.checkpoints.interval.seconds`. */
  readonly checkpointIntervalMs: number
  /** 0 for no heartbeats: `emit.heartbeats.interval.seconds`. */
  readonly heartbeatIntervalMs: number
  /** How often it saves its progress. */
  readonly saveIntervalMs: number
  /** Options of the producer that writes the copies. */
  readonly deliveryTimeoutMs: number
  readonly batchBytes: number
}

export const mirrorDefaults: MirrorSettings = {
  sourceAlias: 'source',
  targetAlias: 'target',
  policy: 'default',
  topics: '.*',
  excludeTopics: '.*\\.replica',
  groups: '.*',
  excludeGroups: 'console-consumer-.*|connect-.*|__.*',
  excludeSettings: '',
  replicationFactor: -1,
  compression: 'none',
  offsetLagMax: 100,
  syncGroups: false,
  failback: false,
  refreshIntervalMs: 10_000,
  checkpointIntervalMs: 5000,
  heartbeatIntervalMs: 1000,
  saveIntervalMs: 1000,
  deliveryTimeoutMs: 120_000,
  batchBytes: 262_144,
}
