/** Which broker settings Kafka 4.4 changes at runtime, and whether for one broker or for all. KIP-226. */

import { DYNAMIC_CLEANER_SETTINGS } from './cleaner-settings.ts'
import { topicSettings } from './topic-settings.ts'
import { topicSettingsWithoutEffect } from './topic-settings-without-effect.ts'

/** A `cluster-wide` setting can also be changed for one broker. */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide'

/** Keys and trusted certificates. They change only with a listener's prefix, and an open listener follows them. */
export const STORE_SETTINGS: readonly string[] = [
  ...prefixed('ssl.keystore.', 'type', 'location', 'password', 'key', 'certificate.chain'),
  ...prefixed('ssl.truststore.', 'type', 'location', 'password', 'certificates'),
  'ssl.key.password',
]

/** The other settings that an open listener follows. With a listener's prefix, only these can be set for all brokers. */
export const LISTENER_LIMITS: readonly string[] = [
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
]

/** One change may at most halve or double these. */
export const THREAD_COUNTS: readonly string[] = [
  ...prefixed('num.', 'io.threads', 'network.threads', 'replica.fetchers', 'recovery.threads.per.data.dir'),
  ...['background.threads', 'log.cleaner.threads', 'remote.log.reader.threads'],
  ...['copier', 'expiration', 'follower'].map((pool) => `remote.log.manager.${pool}.thread.pool.size`),
]

const PER_BROKER: ReadonlySet<string> = new Set([
  ...STORE_SETTINGS,
  ...['cordoned.log.dirs', 'listeners', 'listener.security.protocol.map', 'principal.builder.class'],
  ...prefixed('ssl.', 'client.auth', 'cipher.suites', 'enabled.protocols', 'endpoint.identification.algorithm'),
  ...prefixed('ssl.', 'protocol', 'provider', 'engine.factory.class', 'secure.random.implementation'),
  ...prefixed('ssl.', 'keymanager.algorithm', 'trustmanager.algorithm'),
  ...prefixed('sasl.', 'enabled.mechanisms', 'jaas.config', 'mechanism.inter.broker.protocol'),
  ...prefixed('sasl.kerberos.', 'kinit.cmd', 'min.time.before.relogin', 'principal.to.local.rules', 'service.name'),
  ...prefixed('sasl.kerberos.ticket.renew.', 'jitter', 'window.factor'),
  ...prefixed('sasl.login.refresh.', 'buffer.seconds', 'min.period.seconds', 'window.factor', 'window.jitter'),
])

/** Those that the broker applies are read at each use, or passed to the logs after each change. */
const CLUSTER_WIDE: ReadonlySet<string> = new Set([
  ...topicSettings().flatMap(({ synonym }) => synonym ?? []),
  ...topicSettingsWithoutEffect.flatMap(({ defaultFrom }) => defaultFrom ?? []),
  ...[...DYNAMIC_CLEANER_SETTINGS, ...LISTENER_LIMITS, ...THREAD_COUNTS],
  ...['max.connections.per.ip', 'max.connections.per.ip.overrides', 'config.providers', 'metric.reporters'],
  ...['leader.replication.throttled.rate', 'follower.replication.throttled.rate'],
  ...['replica.alter.log.dirs.io.max.bytes.per.second', 'follower.fetch.last.tiered.offset.enable'],
  ...['producer.id.expiration.ms', 'transaction.partition.verification.enable'],
  ...['consumer', 'share', 'streams'].flatMap((type) =>
    prefixed(`group.${type}.`, 'assignment.interval.ms', 'assignor.offload.enable'),
  ),
  ...['group.coordinator.cached.buffer.max.bytes', 'share.coordinator.cached.buffer.max.bytes'],
  ...prefixed('errors.deadletterqueue.', 'auto.create.topics.enable', 'topic.name.prefix'),
  ...prefixed(
    'remote.',
    'fetch.max.wait.ms',
    'list.offsets.request.timeout.ms',
    'log.index.file.cache.total.size.bytes',
  ),
  ...prefixed('remote.log.manager.', 'copy.max.bytes.per.second', 'fetch.max.bytes.per.second'),
])

/** For a name without a listener's prefix. */
export function updateMode(name: string): UpdateMode {
  return CLUSTER_WIDE.has(name) ? 'cluster-wide' : PER_BROKER.has(name) ? 'per-broker' : 'read-only'
}

function prefixed(prefix: string, ...endings: readonly string[]): readonly string[] {
  return endings.map((ending) => prefix + ending)
}
