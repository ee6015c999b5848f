/**
 * The client settings that a script can change, under Kafka's names, and the options of samsa's client that they become.
 * The defaults are those of Java's clients, except for timeouts and counts that would not fit into a scene of 30 s.
 */

import type { Setting } from '../../broker/config/setting.ts'
import type { AssignorName } from '../../client/group/assignors.ts'
import type { GroupConsumerOptions } from '../../client/group/group-options.ts'
import type { ClientOptions, ConsumerOptions, ProducerOptions } from '../../client/options.ts'
import { COMPRESSIONS, type Compression } from '../../protocol/record-batch.ts'
import type { Settings } from './scene.ts'

function integer(name: string, usual: number, [min, max]: readonly [number, number], doc: string): Setting {
  return { name, type: 'int', default: usual, min, max, doc }
}

/** The first value is the default. */
function choice(name: string, oneOf: readonly string[], doc: string): Setting {
  return { name, type: 'string', default: oneOf[0]!, oneOf, doc }
}

function word(name: string, doc: string): Setting {
  return { name, type: 'string', default: '', each: /^[\w-]{1,10}$/, doc }
}

const TIMEOUT = [100, 600_000] as const

const common: readonly Setting[] = [
  integer('request.timeout.ms', 5000, TIMEOUT, 'How long a request waits for its response. Kafka’s default is 30000.'),
  integer('retry.backoff.ms', 100, [10, 1000], 'The first pause before a retry.'),
  integer('metadata.max.age.ms', 300_000, TIMEOUT, 'Metadata older than this is fetched again.'),
]

export const producerSettings: readonly Setting[] = [
  choice('acks', ['all', '1', '0'], 'Who must have a record before it is acknowledged.'),
  choice('enable.idempotence', ['true', 'false'], 'Whether the broker recognises retries. Needs acks=all.'),
  integer('linger.ms', 5, [0, 10_000], 'How long a batch waits for more records.'),
  integer('batch.size', 16_384, [1, 1_048_576], 'A batch is sent when it reaches this many bytes.'),
  choice('compression.type', COMPRESSIONS, 'How batches are compressed.'),
  integer('max.in.flight.requests.per.connection', 5, [1, 5], 'Unanswered requests per broker.'),
  integer('delivery.timeout.ms', 120_000, TIMEOUT, 'How long a record is retried.'),
  ...common,
]

export const consumerSettings: readonly Setting[] = [
  word('group.id', 'The group that the consumer joins.'),
  word('group.instance.id', 'Makes it a static member, which keeps its partitions over a restart (KIP-345).'),
  choice('group.protocol', ['classic', 'consumer'], 'Who assigns partitions: a member, or the broker (KIP-848).'),
  choice('partition.assignment.strategy', ['range', 'cooperative-sticky'], 'The assignor of the classic protocol.'),
  integer(
    'session.timeout.ms',
    3000,
    [1000, 600_000],
    'A silent member is removed after this time. Kafka’s default is 45000.',
  ),
  integer(
    'heartbeat.interval.ms',
    750,
    [100, 999],
    'Time between heartbeats in the classic protocol. Kafka’s default is 3000.',
  ),
  integer(
    'max.poll.interval.ms',
    10_000,
    TIMEOUT,
    'A member that does not poll for this long leaves its group. Kafka’s default is 300000.',
  ),
  integer('max.poll.records', 20, [1, 500], 'The most records that one poll returns. Kafka’s default is 500.'),
  choice('auto.offset.reset', ['latest', 'earliest'], 'Where to start without a valid committed offset.'),
  choice('isolation.level', ['read_uncommitted', 'read_committed'], 'Whether open and aborted transactions are read.'),
  integer('fetch.min.bytes', 1, [1, 1_048_576], 'The broker holds a fetch until it has this many bytes.'),
  integer('fetch.max.wait.ms', 500, [10, 4000], 'How long the broker holds a fetch at most.'),
  ...common,
]

function readerOf(table: readonly Setting[], settings: Settings): (name: string) => string {
  return (name) => settings[name] ?? String(table.find((setting) => setting.name === name)!.default)
}

export function connectionOptionsOf(settings: Settings): Partial<ClientOptions> {
  const read = readerOf(common, settings)
  return {
    requestTimeoutMs: Number(read('request.timeout.ms')),
    retryBackoffMs: Number(read('retry.backoff.ms')),
    metadataMaxAgeMs: Number(read('metadata.max.age.ms')),
    socketConnectionSetupTimeoutMs: 3000,
    allowAutoCreateTopics: false,
  }
}

export function producerOptionsOf(settings: Settings): ProducerOptions {
  const read = readerOf(producerSettings, settings)
  const acks = read('acks') === 'all' ? 'all' : (Number(read('acks')) as 0 | 1)
  return {
    acks,
    idempotent: acks === 'all' && read('enable.idempotence') === 'true',
    lingerMs: Number(read('linger.ms')),
    batchBytes: Number(read('batch.size')),
    stickyBytes: Number(read('batch.size')),
    compression: read('compression.type') as Compression,
    maxInFlight: Number(read('max.in.flight.requests.per.connection')),
    deliveryTimeoutMs: Number(read('delivery.timeout.ms')),
  }
}

export function consumerOptionsOf(settings: Settings) {
  const read = readerOf(consumerSettings, settings)
  return {
    maxPollRecords: Number(read('max.poll.records')),
    autoOffsetReset: read('auto.offset.reset') as 'earliest' | 'latest',
    isolationLevel: read('isolation.level') as 'read_uncommitted' | 'read_committed',
    fetchMinBytes: Number(read('fetch.min.bytes')),
    fetchMaxWaitMs: Number(read('fetch.max.wait.ms')),
  } satisfies ConsumerOptions
}

export function memberOptionsOf(settings: Settings): GroupConsumerOptions {
  const read = readerOf(consumerSettings, settings)
  const consumer = consumerOptionsOf(settings)
  const classic = {
    assignors: [read('partition.assignment.strategy') as AssignorName],
    sessionTimeoutMs: Number(read('session.timeout.ms')),
    heartbeatIntervalMs: Number(read('heartbeat.interval.ms')),
  }
  return {
    ...consumer,
    groupId: read('group.id'),
    startAt: consumer.autoOffsetReset,
    maxPollIntervalMs: Number(read('max.poll.interval.ms')),
    ...(read('group.instance.id') === '' ? {} : { groupInstanceId: read('group.instance.id') }),
    ...(read('group.protocol') === 'classic' ? classic : { protocol: 'consumer' }),
  }
}
