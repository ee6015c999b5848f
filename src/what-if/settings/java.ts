/**
 * Apache Kafka's Java clients. With `enable.auto.commit=false` the application calls `commitSync` after the records of each poll.
 * Source: `ProducerConfig`, `ConsumerConfig` and `ConsumerCoordinator` of Kafka 1.0 to 4.4.
 */

import type { AssignorName } from '../../client/group/assignors.ts'
import { REMEMBERED_BATCHES } from '../../protocol/record-batch.ts'
import { OF_GROUP } from '../gap.ts'
import {
  ACKS,
  type ClientModel,
  ISOLATION,
  type ModelledConsumer,
  type ModelledProducer,
  membershipIn,
  UNLIMITED,
} from './client-model.ts'
import type { Given } from './given.ts'
import { anyOf } from './names.ts'
import { isBefore } from './versions.ts'

const IN_FLIGHT = 'max.in.flight.requests.per.connection'
const ASSIGNORS: ReadonlyMap<string, AssignorName> = new Map([
  ['org.apache.kafka.clients.consumer.RangeAssignor', 'range'],
  ['org.apache.kafka.clients.consumer.RoundRobinAssignor', 'roundrobin'],
  ['org.apache.kafka.clients.consumer.CooperativeStickyAssignor', 'cooperative-sticky'],
])

/** The clients with the defaults of a release of Kafka. Default: the latest. */
export function javaOf(version?: string): ClientModel {
  return { ...lists, producer: (given) => producer(given, version), consumer: (given) => consumer(given, version) }
}

const lists: Omit<ClientModel, 'producer' | 'consumer'> = {
  irrelevant: anyOf(
    'client.id|metrics.*|enable.metrics.push|compression.*.level|check.crcs|allow.auto.create.topics|exclude.internal.topics',
    'metadata.max.idle.ms|auto.include.jmx.reporter|share.(acknowledgement|acquire).mode',
    'internal.(throw.on.fetch.stable.offset.unsupported|auto.downgrade.txn.commit)',
  ),
  premises: {
    connections: anyOf(
      'bootstrap.servers|client.dns.lookup|group.id|(ssl|sasl|security)(.*)?',
      'bootstrap.resolve.timeout.ms|metadata.(cluster.check.enable|recovery.strategy)',
      'confluent.(proxy.protocol.*|lkc.id|client.switchover.disable)',
    ),
    plugins: anyOf('metric.reporters|config.providers(.*)?'),
    load: anyOf(
      'batch.size|linger.ms|(send|receive).buffer.bytes|fetch.(min.bytes|max.bytes|max.wait.ms)|max.partition.fetch.bytes',
    ),
    encoding: anyOf(
      '(key|value).(de)?serializer(.*)?|compression.type|(schema.registry|basic.auth|apicurio.registry).*|spring.(json|deserializer).*',
      'specific.avro.reader|auto.register.schemas|use.latest.version',
    ),
  },
  notModelled: anyOf(
    'buffer.memory|max.block.ms|max.request.size|partitioner.*|interceptor.classes|client.rack|connections.max.idle.ms',
    'internal.*|buffer.memory.allocation.strategy',
    'group.remote.assignor|metadata.recovery.*|socket.connection.setup.timeout.max.ms|transaction.two.phase.commit.enable',
  ),
  harmless: {
    'buffer.memory': { min: 33_554_432 },
    'connections.max.idle.ms': { min: 60_000, off: -1 },
    'max.block.ms': { min: 60_000 },
    'max.request.size': { min: 1_048_576 },
    'partitioner.ignore.keys': 'false',
    'partitioner.adaptive.partitioning.enable': 'true',
    'partitioner.availability.timeout.ms': '0',
    'partitioner.class': 'org.apache.kafka.clients.producer.internals.DefaultPartitioner',
    'partitioner.rack.aware': 'false',
    'buffer.memory.allocation.strategy': 'full',
    'internal.leave.group.on.close': 'true',
    'metadata.recovery.rebootstrap.trigger.ms': '300000',
    'socket.connection.setup.timeout.max.ms': '30000',
    'transaction.two.phase.commit.enable': 'false',
  },
  differences: [],
}

function consumer(given: Given, version: string | undefined): ModelledConsumer {
  const membership = membershipIn(given, (name) => ASSIGNORS.get(name))
  const hasShortSession = isBefore(version, '3.0') && given.peek('session.timeout.ms') === undefined
  const isByDuration = given.take('auto.offset.reset')?.value.startsWith('by_duration:') === true
  if (isByDuration) given.leaveOut('auto.offset.reset', 'by_duration is simulated as earliest', OF_GROUP)
  const resets = { earliest: 'earliest', latest: 'latest', none: 'error' } as const
  return {
    planned: {
      ...membership,
      ...(hasShortSession && { sessionTimeoutMs: 10_000 }),
      commits: given.flag('enable.auto.commit') === false ? 'after-poll' : 'in-poll',
      storesEarly: false,
      maxPollRecords: given.integer('max.poll.records', 1) ?? 500,
      reset: isByDuration ? 'earliest' : (given.choice('auto.offset.reset', resets) ?? 'latest'),
      isolationLevel: given.choice('isolation.level', ISOLATION) ?? 'read_uncommitted',
    },
    connection: {
      timeouts: { ...timeoutsIn(given), defaultApiTimeoutMs: given.integer('default.api.timeout.ms', 1) ?? 60_000 },
    },
  }
}

function producer(given: Given, version: string | undefined): ModelledProducer {
  const isTransactional = given.isSet('transactional.id')
  const asked = given.flag('enable.idempotence')
  // KIP-679 changed the defaults in 3.0, but that of idempotence had no effect in two releases (KAFKA-13598).
  const isUsual = !isBefore(version, '3.0') && version !== '3.0.0' && version !== '3.1.0'
  const isWanted = asked ?? (isUsual || isTransactional)
  const acks = given.choice('acks', ACKS) ?? (isWanted || !isBefore(version, '3.0') ? 'all' : 1)
  const retries = given.integer('retries', 0) ?? (isWanted || !isBefore(version, '2.1') ? UNLIMITED : 0)
  const maxInFlight = given.integer(IN_FLIGHT, 1) ?? REMEMBERED_BATCHES
  const yieldsToInFlight = asked === undefined && isBefore(version, '4.0') && maxInFlight > REMEMBERED_BATCHES
  const ofSends = acks !== 'all' ? `acks=${acks}` : retries === 0 ? 'retries=0' : undefined
  const obstacle = ofSends ?? (yieldsToInFlight ? `${IN_FLIGHT}=${maxInFlight}` : undefined)
  const idempotent = isWanted && obstacle === undefined
  const refuse = (name: string, what: string) => given.refusal(name, `Java's producer refuses ${what}`)
  if (asked === true && obstacle !== undefined)
    throw refuse('enable.idempotence', `enable.idempotence=true with ${obstacle}; remove one of them`)
  if (idempotent && maxInFlight > REMEMBERED_BATCHES)
    throw refuse(IN_FLIGHT, `${IN_FLIGHT} above ${REMEMBERED_BATCHES} with idempotence; lower it`)
  const transactionTimeoutMs = given.integer('transaction.timeout.ms', 1) ?? 60_000
  if (isTransactional && !idempotent)
    throw refuse(
      'transactional.id',
      `transactional.id with ${obstacle ?? 'enable.idempotence=false'}; remove one of them`,
    )
  const timeouts = timeoutsIn(given)
  const lingerMs = given.integer('linger.ms', 0, Infinity) ?? (isBefore(version, '4.0') ? 0 : 5)
  const leastMs = Math.min(UNLIMITED, lingerMs + timeouts.requestTimeoutMs)
  const deliveryTimeoutMs = given.integer('delivery.timeout.ms', 0) ?? Math.max(120_000, leastMs)
  if (deliveryTimeoutMs < leastMs)
    throw refuse(
      'delivery.timeout.ms',
      `a delivery.timeout.ms below linger.ms + request.timeout.ms, which is ${leastMs}`,
    )
  const isSilent = asked === undefined && isWanted && obstacle !== undefined
  return {
    planned: {
      acks,
      idempotent,
      retries,
      maxInFlight,
      deliveryTimeoutMs,
      ...(isTransactional && { transactionTimeoutMs }),
    },
    connection: { timeouts },
    changed: isSilent ? `Java's producer turns idempotence off without an error, because of ${obstacle}.` : undefined,
  }
}

function timeoutsIn(given: Given) {
  const ms = (name: string, otherwise: number): number => Math.max(1, given.integer(name, 0, Infinity) ?? otherwise)
  return {
    requestTimeoutMs: ms('request.timeout.ms', 30_000),
    socketConnectionSetupTimeoutMs: ms('socket.connection.setup.timeout.ms', 10_000),
    metadataMaxAgeMs: ms('metadata.max.age.ms', 300_000),
    retryBackoffMs: ms('retry.backoff.ms', 100),
    retryBackoffMaxMs: ms('retry.backoff.max.ms', 1000),
    reconnectBackoffMs: ms('reconnect.backoff.ms', 50),
    reconnectBackoffMaxMs: ms('reconnect.backoff.max.ms', 1000),
  }
}
