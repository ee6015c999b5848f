/**
 * Kafka 4.4 broker settings that samsa accepts but does not need, grouped by the reason. Clients observe no difference, or
 * get an error if they use the missing feature. The broker starts, and lists those that are set in one log line. Settings whose
 * loss nobody would notice, such as an access rule or a limit, are in `refused-settings.ts`.
 */

import type { UnservedSettings } from './setting.ts'

/** Kafka's names and defaults. The default is null if Kafka has none. */
export const settingsWithoutEffect: readonly UnservedSettings[] = [
  {
    because: 'one thread does all the work',
    settings: {
      'background.threads': { type: 'int', default: 10, min: 1 },
      'num.io.threads': { type: 'int', default: 8, min: 1 },
      'num.network.threads': { type: 'int', default: 3, min: 1 },
      'num.recovery.threads.per.data.dir': { type: 'int', default: 2, min: 1 },
      'num.replica.alter.log.dirs.threads': { type: 'int', default: null },
      'num.replica.fetchers': { type: 'int', default: 1, min: 1 },
      'group.coordinator.threads': { type: 'int', default: 4, min: 1 },
      'share.coordinator.threads': { type: 'int', default: 1, min: 1 },
      'queued.max.requests': { type: 'int', default: 500, min: 1 },
      'group.coordinator.background.threads': { type: 'int', default: 2, min: 1 },
      'group.consumer.assignor.offload.enable': { type: 'boolean', default: true, isHiddenUnlessSet: true },
      'group.share.assignor.offload.enable': { type: 'boolean', default: true, isHiddenUnlessSet: true },
    },
  },
  {
    because: 'OpenSSL performs TLS',
    settings: {
      'ssl.keymanager.algorithm': { type: 'string', default: 'SunX509' },
      'ssl.protocol': { type: 'string', default: 'TLSv1.3' },
      'ssl.secure.random.implementation': { type: 'string', default: null },
      'ssl.trustmanager.algorithm': { type: 'string', default: 'PKIX' },
    },
  },
  {
    because: 'the operating system sizes socket buffers',
    settings: {
      'replica.socket.receive.buffer.bytes': { type: 'int', default: 65_536 },
      'socket.receive.buffer.bytes': { type: 'int', default: 102_400 },
      'socket.send.buffer.bytes': { type: 'int', default: 102_400 },
    },
  },
  {
    because: 'delayed requests are removed as soon as they complete',
    settings: {
      'delete.records.purgatory.purge.interval.requests': { type: 'int', default: 1 },
      'fetch.purgatory.purge.interval.requests': { type: 'int', default: 1000 },
      'producer.purgatory.purge.interval.requests': { type: 'int', default: 1000 },
      'share.fetch.purgatory.purge.interval.requests': { type: 'int', default: 1000 },
    },
  },
  {
    because: 'metrics are served only to Prometheus, with --metrics-port',
    settings: {
      'metric.reporters': { type: 'list', default: 'org.apache.kafka.common.metrics.JmxReporter' },
      'metrics.num.samples': { type: 'int', default: 2, min: 1 },
      'metrics.recording.level': { type: 'string', default: 'INFO' },
      'metrics.sample.window.ms': { type: 'long', default: 30_000, min: 1 },
      'kafka.metrics.polling.interval.secs': { type: 'int', default: 10, min: 1 },
      'kafka.metrics.reporters': { type: 'list', default: '' },
      'controller.performance.always.log.threshold.ms': {
        type: 'long',
        default: 2000,
        min: 0,
        isHiddenUnlessSet: true,
      },
      'controller.performance.sample.period.ms': { type: 'long', default: 60_000, min: 100, isHiddenUnlessSet: true },
    },
  },
  {
    because: 'rates are measured differently',
    settings: {
      'alter.log.dirs.replication.quota.window.num': { type: 'int', default: 11, min: 1 },
      'alter.log.dirs.replication.quota.window.size.seconds': { type: 'int', default: 1, min: 1 },
      'replication.quota.window.num': { type: 'int', default: 11, min: 1 },
      'replication.quota.window.size.seconds': { type: 'int', default: 1, min: 1 },
    },
  },
  {
    because: 'internal.coordinator.load.bytes sets the size of reads for all coordinators',
    settings: {
      'share.coordinator.load.buffer.size': { type: 'int', default: 5_242_880, min: 1 },
      'transaction.state.log.load.buffer.size': { type: 'int', default: 5_242_880, min: 1 },
    },
  },
  {
    because: 'the feature share.version enables share groups',
    settings: {
      'group.share.enable': { type: 'boolean', default: false, isHiddenUnlessSet: true },
    },
  },
  {
    because: 'share groups always use the simple assignor and the share coordinator',
    settings: {
      'group.share.assignors': { type: 'list', default: 'simple' },
      'group.share.persister.class.name': {
        type: 'string',
        default: 'org.apache.kafka.server.share.persister.DefaultStatePersister',
        isHiddenUnlessSet: true,
      },
    },
  },
  {
    because: 'the next heartbeat retries an initialization that has failed',
    settings: {
      'group.share.initialize.retry.interval.ms': { type: 'int', default: 30_000, min: 1, isHiddenUnlessSet: true },
    },
  },
  {
    because: 'the share coordinator appends each change at once, without compression',
    settings: {
      'share.coordinator.append.linger.ms': { type: 'int', default: -1, min: -1 },
      'share.coordinator.state.topic.compression.codec': { type: 'int', default: 0 },
    },
  },
  {
    because: 'dead-letter queues of share groups are not supported',
    settings: {
      'errors.deadletterqueue.auto.create.topics.enable': { type: 'boolean', default: false },
      'errors.deadletterqueue.topic.name.prefix': { type: 'string', default: 'dlq.' },
      'group.share.dlq.manager.class.name': {
        type: 'string',
        default: 'org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager',
        isHiddenUnlessSet: true,
      },
    },
  },
  {
    because: 'streams groups are not supported',
    settings: {
      'group.streams.heartbeat.interval.ms': { type: 'int', default: 5000, min: 1 },
      'group.streams.initial.rebalance.delay.ms': { type: 'int', default: 3000, min: 0 },
      'group.streams.max.heartbeat.interval.ms': { type: 'int', default: 15_000, min: 1 },
      'group.streams.max.session.timeout.ms': { type: 'int', default: 60_000, min: 1 },
      'group.streams.max.size': { type: 'int', default: 2_147_483_647, min: 1 },
      'group.streams.max.standby.replicas': { type: 'int', default: 2, min: 0 },
      'group.streams.min.heartbeat.interval.ms': { type: 'int', default: 5000, min: 1 },
      'group.streams.min.session.timeout.ms': { type: 'int', default: 45_000, min: 1 },
      'group.streams.num.standby.replicas': { type: 'int', default: 0, min: 0 },
      'group.streams.session.timeout.ms': { type: 'int', default: 45_000, min: 1 },
      'group.streams.acceptable.recovery.lag': { type: 'long', default: 10_000, min: 0, isHiddenUnlessSet: true },
      'group.streams.assignment.interval.ms': { type: 'int', default: 1000, min: 0 },
      'group.streams.assignor.offload.enable': { type: 'boolean', default: true, isHiddenUnlessSet: true },
      'group.streams.assignors': { type: 'list', default: 'sticky' },
      'group.streams.max.assignment.interval.ms': { type: 'int', default: 15_000, min: 0 },
      'group.streams.max.warmup.replicas': { type: 'int', default: 20, min: 0, isHiddenUnlessSet: true },
      'group.streams.min.assignment.interval.ms': { type: 'int', default: 0, min: 0 },
      'group.streams.min.task.offset.interval.ms': { type: 'int', default: 15_000, min: 1, isHiddenUnlessSet: true },
      'group.streams.num.warmup.replicas': { type: 'int', default: 2, min: 0, isHiddenUnlessSet: true },
      'group.streams.rack.aware.assignment.tags': { type: 'list', default: '' },
      'group.streams.task.offset.interval.ms': { type: 'int', default: 60_000, min: 1, isHiddenUnlessSet: true },
      'group.streams.topology.description.plugin.class': { type: 'class', default: null },
    },
  },
  {
    because: 'tiered storage is not supported',
    settings: {
      'remote.log.manager.copy.quota.window.num': { type: 'int', default: 11, min: 1 },
      'remote.log.manager.copy.quota.window.size.seconds': { type: 'int', default: 1, min: 1 },
      'remote.log.manager.fetch.quota.window.num': { type: 'int', default: 11, min: 1 },
      'remote.log.manager.fetch.quota.window.size.seconds': { type: 'int', default: 1, min: 1 },
      'remote.fetch.max.wait.ms': { type: 'int', default: 500, min: 1 },
      'remote.list.offsets.request.timeout.ms': { type: 'long', default: 30_000, min: 1 },
      'remote.log.index.file.cache.total.size.bytes': { type: 'long', default: 1_073_741_824, min: 1 },
      'remote.log.manager.copier.thread.pool.size': { type: 'int', default: 10, min: 1 },
      'remote.log.manager.copy.max.bytes.per.second': { type: 'long', default: Number.MAX_SAFE_INTEGER, min: 1 },
      'remote.log.manager.expiration.thread.pool.size': { type: 'int', default: 10, min: 1 },
      'remote.log.manager.fetch.max.bytes.per.second': { type: 'long', default: Number.MAX_SAFE_INTEGER, min: 1 },
      'remote.log.manager.follower.thread.pool.size': { type: 'int', default: 2, min: 1 },
      'remote.log.manager.task.interval.ms': { type: 'long', default: 30_000, min: 1 },
      'remote.log.manager.task.retry.backoff.max.ms': {
        type: 'long',
        default: 30_000,
        min: 1,
        isHiddenUnlessSet: true,
      },
      'remote.log.manager.task.retry.backoff.ms': { type: 'long', default: 500, min: 1, isHiddenUnlessSet: true },
      'remote.log.manager.task.retry.jitter': {
        type: 'double',
        default: 0.2,
        min: 0,
        max: 0.5,
        isHiddenUnlessSet: true,
      },
      'remote.log.manager.thread.pool.size': { type: 'int', default: 2, min: 1 },
      'remote.log.metadata.custom.metadata.max.bytes': { type: 'int', default: 128, min: 0 },
      'remote.log.metadata.manager.class.name': {
        type: 'string',
        default: 'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager',
      },
      'remote.log.metadata.manager.class.path': { type: 'string', default: null },
      'remote.log.metadata.manager.impl.prefix': { type: 'string', default: 'rlmm.config.' },
      'remote.log.metadata.manager.listener.name': { type: 'string', default: null },
      'remote.log.reader.max.pending.tasks': { type: 'int', default: 100, min: 1 },
      'remote.log.reader.threads': { type: 'int', default: 10, min: 1 },
      'remote.log.storage.manager.class.name': { type: 'string', default: null },
      'remote.log.storage.manager.class.path': { type: 'string', default: null },
      'remote.log.storage.manager.impl.prefix': { type: 'string', default: 'rsm.config.' },
      'log.local.retention.bytes': { type: 'long', default: -2, min: -2 },
      'log.local.retention.ms': { type: 'long', default: -2, min: -2 },
      'follower.fetch.last.tiered.offset.enable': { type: 'boolean', default: false },
      'log.remote.copy.lag.bytes': { type: 'long', default: -1, min: -1 },
      'log.remote.copy.lag.ms': { type: 'long', default: 0, min: -1 },
      'remote.log.index.file.cache.ttl.ms': { type: 'long', default: 900_000, min: -1, isHiddenUnlessSet: true },
    },
  },
  {
    because: 'the keys of a JWKS file are read when it changes, and a node makes a new token for each authentication',
    settings: {
      'sasl.login.refresh.buffer.seconds': { type: 'short', default: 300 },
      'sasl.login.refresh.min.period.seconds': { type: 'short', default: 60 },
      'sasl.login.refresh.window.factor': { type: 'double', default: 0.8 },
      'sasl.login.refresh.window.jitter': { type: 'double', default: 0.05 },
      'sasl.oauthbearer.jwks.endpoint.refresh.ms': { type: 'long', default: 3_600_000 },
      'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': { type: 'long', default: 10_000 },
      'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': { type: 'long', default: 100 },
    },
  },
  {
    because: 'delegation tokens are not supported',
    settings: {
      'delegation.token.secret.key': { type: 'string', default: null, isSecret: true },
      'delegation.token.expiry.check.interval.ms': { type: 'long', default: 3_600_000, min: 1 },
      'delegation.token.expiry.time.ms': { type: 'long', default: 86_400_000, min: 1 },
      'delegation.token.max.lifetime.ms': { type: 'long', default: 604_800_000, min: 1 },
    },
  },
  {
    because: 'GSSAPI (Kerberos) is not supported',
    settings: {
      'sasl.kerberos.kinit.cmd': { type: 'string', default: '/usr/bin/kinit' },
      'sasl.kerberos.min.time.before.relogin': { type: 'long', default: 60_000 },
      'sasl.kerberos.principal.to.local.rules': { type: 'list', default: 'DEFAULT' },
      'sasl.kerberos.service.name': { type: 'string', default: null },
      'sasl.kerberos.ticket.renew.jitter': { type: 'double', default: 0.05 },
      'sasl.kerberos.ticket.renew.window.factor': { type: 'double', default: 0.8 },
    },
  },
  {
    because: 'two-phase commit is not supported',
    settings: {
      'transaction.two.phase.commit.enable': { type: 'boolean', default: false },
    },
  },
  {
    because: 'only the stable features of Kafka 4.4 are supported',
    settings: {
      'unstable.api.versions.enable': { type: 'boolean', default: false, isHiddenUnlessSet: true },
      'unstable.feature.versions.enable': { type: 'boolean', default: false, isHiddenUnlessSet: true },
    },
  },
  {
    because: 'records are appended without lingering',
    settings: {
      'controller.quorum.append.linger.ms': { type: 'int', default: 25, min: 0 },
      'group.coordinator.append.linger.ms': { type: 'int', default: -1, min: -1 },
    },
  },
  {
    because: 'the metadata log uses its own limits',
    settings: {
      'metadata.log.segment.bytes': { type: 'int', default: 1_073_741_824, min: 8388608 },
      'metadata.log.segment.ms': { type: 'long', default: 604_800_000 },
      'internal.metadata.delete.delay.millis': { type: 'long', default: 60_000, isHiddenUnlessSet: true },
      'internal.metadata.max.batch.size.in.bytes': { type: 'int', default: 8_388_608, isHiddenUnlessSet: true },
      'internal.metadata.max.fetch.size.in.bytes': { type: 'int', default: 8_388_608, isHiddenUnlessSet: true },
      'controller.quorum.fetch.max.bytes': { type: 'int', default: 1_048_576, min: 1 },
      'controller.quorum.fetch.snapshot.max.bytes': { type: 'int', default: 1_048_576, min: 1 },
    },
  },
  {
    because: 'controller.quorum.request.timeout.ms bounds requests between nodes',
    settings: {
      'controller.socket.timeout.ms': { type: 'int', default: 30_000 },
      'request.timeout.ms': { type: 'int', default: 30_000 },
      'socket.connection.setup.timeout.max.ms': { type: 'long', default: 30_000 },
      'socket.connection.setup.timeout.ms': { type: 'long', default: 10_000 },
    },
  },
  {
    because: 'a node has one directory, and stops if that fails',
    settings: {
      'replica.alter.log.dirs.io.max.bytes.per.second': {
        type: 'long',
        default: null,
        min: 0,
        isHiddenUnlessSet: true,
      },
      'log.dir.failure.timeout.ms': { type: 'long', default: 30_000, min: 1 },
    },
  },
  {
    because: 'segments grow as they are written',
    settings: {
      'log.preallocate': { type: 'boolean', default: false },
    },
  },
  {
    because: 'log.flush.offset.checkpoint.interval.ms is the interval of both checkpoints',
    settings: {
      'log.flush.start.offset.checkpoint.interval.ms': { type: 'int', default: 60_000, min: 0 },
    },
  },
  {
    because: 'committed offsets are loaded in chunks of a fixed size',
    settings: {
      'offsets.load.buffer.size': { type: 'int', default: 5_242_880, min: 1 },
    },
  },
  {
    because: 'the expected audience and issuer alone decide which tokens are accepted',
    settings: {
      'sasl.oauthbearer.allow.unverified.audience': { type: 'boolean', default: false },
      'sasl.oauthbearer.allow.unverified.issuer': { type: 'boolean', default: false },
    },
  },
  {
    because: 'the value is fixed',
    settings: {
      'log.initial.task.delay.ms': { type: 'long', default: 30_000, min: 0, isHiddenUnlessSet: true },
      'max.request.partition.size.limit': { type: 'int', default: 2000, min: 1 },
      'server.max.startup.time.ms': { type: 'long', default: Number.MAX_SAFE_INTEGER, min: 0, isHiddenUnlessSet: true },
      'group.coordinator.cached.buffer.max.bytes': { type: 'int', default: 1_048_588, min: 524_288 },
      'share.coordinator.cached.buffer.max.bytes': { type: 'int', default: 1_048_588, min: 524_288 },
    },
  },
]
