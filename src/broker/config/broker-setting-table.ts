/**
 * The settings that a broker applies, with Kafka's names and Kafka 4.4's defaults.
 * `unserved-settings.ts` handles all other names.
 */

import { authorizerSettings } from './authorizer-settings.ts'
import { cleanerSettings } from './cleaner-settings.ts'
import { clientMetricsSettings } from './client-metrics-settings.ts'
import { electionSettings } from './election-settings.ts'
import { groupSettings } from './group-settings.ts'
import { internalSettings } from './internal-settings.ts'
import { limitSettings } from './limit-settings.ts'
import { listenerSettings } from './listener-settings.ts'
import { membershipSettings } from './membership-settings.ts'
import { offsetsSettings } from './offsets-settings.ts'
import { quotaSettings } from './quota-settings.ts'
import { replicationSettings } from './replication-settings.ts'
import { saslSettings } from './sasl/sasl-settings.ts'
import type { Setting } from './setting.ts'
import { shareCoordinatorSettings } from './share-coordinator-settings.ts'
import { sharePartitionSettings } from './share-partition-settings.ts'
import { tlsSettings } from './tls-settings.ts'
import { transactionSettings } from './transaction-settings.ts'

const forever = Number.MAX_SAFE_INTEGER

const week = 604_800_000

const define = <const T extends Readonly<Record<string, Omit<Setting, 'name'>>>>(settings: T): T => settings

/** Every broker setting that is applied. */
export const brokerSettings = define({
  'node.id': { type: 'int', default: 1, min: 0, doc: 'The id of this node.' },
  'process.roles': {
    type: 'list',
    default: 'broker,controller',
    oneOf: ['broker', 'controller'],
    doc: 'The roles of this node: broker, controller (a voter of the quorum), or both.',
  },
  'controller.quorum.voters': {
    type: 'list',
    default: '',
    doc: 'The voters of a static quorum, as ID@HOST:PORT,… Without it and without bootstrap servers, this node is the only voter.',
  },
  ...listenerSettings,
  ...authorizerSettings,
  ...tlsSettings,
  'metadata.log.max.record.bytes.between.snapshots': {
    type: 'long',
    default: 20_971_520,
    min: 1,
    doc: 'Bytes of metadata records after which a node writes a snapshot.',
  },
  'metadata.log.max.snapshot.interval.ms': {
    type: 'long',
    default: 3_600_000,
    min: 0,
    doc: 'Time after which a node writes a snapshot, if there are new records. 0 disables this.',
  },
  'metadata.max.retention.bytes': {
    type: 'long',
    default: 104_857_600,
    min: -1,
    doc: 'The maximum size of the metadata log and its snapshots. Above it, the oldest snapshot is deleted, with the records that the next one covers. -1 means no limit.',
  },
  'metadata.max.retention.ms': {
    type: 'long',
    default: 604_800_000,
    min: -1,
    doc: 'The age at which a metadata snapshot is deleted, with the records that the next one covers. -1 means no limit.',
  },
  'metadata.max.idle.interval.ms': {
    type: 'int',
    default: 500,
    min: 0,
    doc: 'How often an idle active controller writes a no-op record, if other nodes follow it. 0 disables this.',
  },
  'broker.rack': {
    type: 'string',
    default: '',
    isDefaultHidden: true,
    doc: 'The rack this broker is in; replicas are spread over racks.',
  },
  ...membershipSettings,
  'controller.quorum.election.timeout.ms': {
    type: 'int',
    default: 1000,
    min: 1,
    doc: 'How long a voter without a leader waits before it starts an election, plus a random time of up to the same length.',
  },
  'controller.quorum.fetch.timeout.ms': {
    type: 'int',
    default: 2000,
    min: 1,
    doc: 'How long a follower waits for a response from the quorum leader. The leader resigns if no majority fetches within 1.5 times this time.',
  },
  'controller.quorum.election.backoff.max.ms': {
    type: 'int',
    default: 1000,
    min: 1,
    doc: 'The maximum backoff after a lost election.',
  },
  'controller.quorum.request.timeout.ms': {
    type: 'int',
    default: 2000,
    min: 1,
    doc: 'How long a node waits for the response to a quorum request.',
  },
  'controller.quorum.retry.backoff.ms': {
    type: 'int',
    default: 20,
    min: 1,
    doc: 'The backoff before a quorum request is retried.',
  },
  'num.partitions': { type: 'int', default: 1, min: 1, doc: 'The default number of partitions of a new topic.' },
  'default.replication.factor': {
    type: 'int',
    default: 1,
    min: 1,
    doc: 'The default replication factor of a new topic.',
  },
  'auto.create.topics.enable': {
    type: 'boolean',
    default: true,
    doc: 'Whether a metadata request for an unknown topic creates it.',
  },
  'delete.topic.enable': { type: 'boolean', default: true, doc: 'Whether topics may be deleted.' },
  'min.insync.replicas': { type: 'int', default: 1, min: 1, doc: 'Replicas that must be in sync for acks=all.' },
  'log.segment.bytes': { type: 'int', default: 2 ** 30, min: 14, minAsked: 2 ** 20, doc: 'Default of segment.bytes.' },
  'log.roll.ms': { type: 'long', default: week, min: 1, isDefaultHidden: true, doc: 'Default of segment.ms.' },
  'log.roll.jitter.ms': {
    type: 'long',
    default: 0,
    minAsked: 0,
    isDefaultHidden: true,
    doc: 'Default of segment.jitter.ms.',
  },
  'log.index.size.max.bytes': { type: 'int', default: 10485760, min: 4, doc: 'Default of segment.index.bytes.' },
  'log.index.interval.bytes': { type: 'int', default: 4096, min: 0, doc: 'Default of index.interval.bytes.' },
  'log.retention.ms': {
    type: 'long',
    default: week,
    except: [0],
    isDefaultHidden: true,
    doc: 'Default of retention.ms.',
  },
  'log.retention.bytes': { type: 'long', default: -1, doc: 'Default of retention.bytes.' },
  'log.retention.check.interval.ms': {
    type: 'long',
    default: 300_000,
    min: 1,
    doc: 'Time between checks for segments to delete.',
  },
  'log.segment.delete.delay.ms': {
    type: 'long',
    default: 60_000,
    min: 0,
    doc: 'Default of file.delete.delay.ms.',
  },
  'log.cleanup.policy': {
    type: 'list',
    default: 'delete',
    oneOf: ['', 'delete', 'compact'],
    doc: 'Default of cleanup.policy.',
  },
  ...cleanerSettings,
  'log.flush.interval.messages': { type: 'long', default: forever, min: 1, doc: 'Default of flush.messages.' },
  'log.flush.interval.ms': {
    type: 'long',
    default: forever,
    min: 0,
    isDefaultHidden: true,
    doc: 'Default of flush.ms.',
  },
  'log.flush.offset.checkpoint.interval.ms': {
    type: 'int',
    default: 60_000,
    min: 1,
    doc: 'Time between two checkpoints of the recovery points and log start offsets.',
  },
  'replica.high.watermark.checkpoint.interval.ms': {
    type: 'long',
    default: 5_000,
    min: 1,
    doc: 'Time between two checkpoints of the high watermarks.',
  },
  'log.message.timestamp.type': {
    type: 'string',
    default: 'CreateTime',
    oneOf: ['CreateTime', 'LogAppendTime'],
    doc: 'Default of message.timestamp.type.',
  },
  'log.message.timestamp.before.max.ms': {
    type: 'long',
    default: forever,
    min: 0,
    doc: 'Default of message.timestamp.before.max.ms.',
  },
  'log.message.timestamp.after.max.ms': {
    type: 'long',
    default: 3_600_000,
    min: 0,
    doc: 'Default of message.timestamp.after.max.ms.',
  },
  'compression.type': {
    type: 'string',
    default: 'producer',
    oneOf: ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'],
    doc: 'Default of compression.type of topics.',
  },
  'compression.gzip.level': {
    type: 'int',
    default: -1,
    min: -1,
    max: 9,
    except: [0],
    doc: 'Default of compression.gzip.level.',
  },
  'compression.lz4.level': { type: 'int', default: 9, min: 1, max: 17, doc: 'Default of compression.lz4.level.' },
  'compression.zstd.level': {
    type: 'int',
    default: 3,
    min: -131072,
    max: 22,
    doc: 'Default of compression.zstd.level.',
  },
  'message.max.bytes': { type: 'int', default: 1048588, min: 0, doc: 'Default of max.message.bytes.' },
  'max.decompressed.message.bytes': {
    type: 'int',
    default: 2_147_483_639,
    min: 1,
    max: 2_147_483_639,
    doc: 'The maximum size of a record in a compressed batch that is produced, unless its topic has another.',
  },
  'producer.id.expiration.check.interval.ms': {
    type: 'int',
    default: 600_000,
    min: 1,
    isHiddenUnlessSet: true,
    doc: 'The longest time between two checks for expired producers. Each retention check is also one.',
  },
  'producer.id.expiration.ms': {
    type: 'int',
    default: 86_400_000,
    min: 1,
    doc: 'How long the state of an inactive producer is kept.',
  },
  ...limitSettings,
  ...saslSettings,
  ...quotaSettings,
  ...clientMetricsSettings,
  ...electionSettings,
  ...replicationSettings,
  ...offsetsSettings,
  ...transactionSettings,
  ...shareCoordinatorSettings,
  ...groupSettings,
  ...sharePartitionSettings,
  ...internalSettings,
})

export type BrokerSettingName = keyof typeof brokerSettings

export type ValueOf<N extends BrokerSettingName> = (typeof brokerSettings)[N]['type'] extends 'boolean'
  ? boolean
  : (typeof brokerSettings)[N]['type'] extends 'short' | 'int' | 'long' | 'double'
    ? number
    : string

/** Gives the current value of each setting. */
export interface BrokerValues {
  value<N extends BrokerSettingName>(name: N): ValueOf<N>
}
