/**
 * librdkafka, and the clients that wrap it. The application takes one record at a time. With `enable.auto.offset.store=false` it
 * stores the offset after the record, and with `enable.auto.commit=false` it commits then. Source: `CONFIGURATION.md` of 2.15.
 */

import { REMEMBERED_BATCHES } from '../../protocol/record-batch.ts'
import { ACKS, type ClientModel, ISOLATION, type ModelledProducer, membershipIn, UNLIMITED } from './client-model.ts'
import type { Given } from './given.ts'
import { anyOf } from './names.ts'

const FLAGS = { true: true, t: true, 1: true, false: false, f: false, 0: false }
const RESETS = {
  earliest: 'earliest',
  smallest: 'earliest',
  beginning: 'earliest',
  latest: 'latest',
  largest: 'latest',
  end: 'latest',
  error: 'error',
} as const
const ASSIGNORS = ['range', 'roundrobin', 'cooperative-sticky'] as const

/** What `enable.auto.offset.store=false` needs. */
export const STORING_OFFSETS =
  'the code stores each offset after it has handled the record (store_offsets, offsetsStore or StoreOffsets). Otherwise nothing is committed, and a restart skips or repeats records'

export const librdkafka: ClientModel = {
  producer,
  consumer(given) {
    const membership = membershipIn(given, (name) => ASSIGNORS.find((known) => known === name))
    const { protocol, maxPollIntervalMs, sessionTimeoutMs, commitIntervalMs } = membership
    if (protocol === 'classic' && maxPollIntervalMs < sessionTimeoutMs) {
      const message = `librdkafka refuses a max.poll.interval.ms below session.timeout.ms, which is ${sessionTimeoutMs}`
      throw given.refusal('max.poll.interval.ms', message)
    }
    const isAutomatic = given.choice('enable.auto.commit', FLAGS) ?? true
    const storesEarly = given.choice('enable.auto.offset.store', FLAGS) ?? true
    return {
      planned: {
        ...membership,
        // An interval of 0 turns the timer off.
        commitIntervalMs: commitIntervalMs === 0 ? UNLIMITED : commitIntervalMs,
        commits: isAutomatic ? 'in-background' : 'after-poll',
        storesEarly: isAutomatic && storesEarly,
        maxPollRecords: 1,
        reset: given.choice('auto.offset.reset', RESETS) ?? 'latest',
        isolationLevel: given.choice('isolation.level', ISOLATION) ?? 'read_committed',
      },
      connection: { timeouts: { ...timeoutsIn(given), defaultApiTimeoutMs: 60_000 } },
      assumed: isAutomatic && !storesEarly ? `The answers assume that ${STORING_OFFSETS}.` : undefined,
    }
  },
  irrelevant: anyOf(
    'client.id|(log|statistics).*|debug|log_level|compression.level|check.crcs|enable.(partition.eof|metrics.push)',
    'allow.auto.create.topics|delivery.report.only.error',
  ),
  premises: {
    connections: anyOf(
      'bootstrap.servers|metadata.broker.list|client.dns.lookup|group.id|(ssl|sasl|security|https).*|enable.(ssl|sasl).*',
      'broker.address.*|socket.keepalive.enable',
    ),
    load: anyOf(
      'batch.(size|num.messages)|linger.ms|queue.buffering.max.ms|sticky.partitioning.linger.ms|queued.*|max.partition.fetch.bytes',
      'socket.((send|receive).buffer.bytes|nagle.disable)|fetch.(min.bytes|max.bytes|message.max.bytes|wait.max.ms)',
    ),
    encoding: anyOf('compression.(type|codec)|(schema.registry|basic.auth).*'),
  },
  notModelled: anyOf(
    'queue.buffering.*|(receive.)?message.(copy.)?max.bytes|fetch.*|partitioner|client.rack|topic.*',
    'metadata.*|socket.max.fails|group.remote.assignor|enable.gapless.guarantee|coordinator.query.interval.ms|offset.store.*',
    'auto.commit.enable|queuing.strategy|plugin.library.paths|max.poll.records|(api|broker).version.*|connections.max.idle.ms',
  ),
  harmless: {
    'queue.buffering.max.messages': { min: 100_000 },
    'queue.buffering.max.kbytes': { min: 1_048_576 },
    'message.max.bytes': { min: 1_000_000 },
    'receive.message.max.bytes': { min: 100_000_000 },
    'enable.gapless.guarantee': 'false',
    'api.version.request': 'true',
    'connections.max.idle.ms': { min: 60_000, off: 0 },
    partitioner: 'consistent_random',
  },
  differences: [
    'librdkafka notices a dead broker and looks for a new leader by its own rules, so its pauses may differ.',
  ],
}

function producer(given: Given): ModelledProducer {
  const isTransactional = given.isSet('transactional.id')
  const asked = given.choice('enable.idempotence', FLAGS)
  const idempotent = asked ?? isTransactional
  const acks = given.choice(['acks', 'request.required.acks'], ACKS) ?? 'all'
  const retries = given.integer(['retries', 'message.send.max.retries'], 0) ?? UNLIMITED
  const inFlight = given.integer(['max.in.flight', 'max.in.flight.requests.per.connection'], 1, 1_000_000)
  const maxInFlight = inFlight ?? (idempotent ? REMEMBERED_BATCHES : 1_000_000)
  if (isTransactional && !idempotent)
    throw given.refusal('transactional.id', 'librdkafka refuses transactional.id with enable.idempotence=false')
  if (idempotent && (acks !== 'all' || retries === 0 || maxInFlight > REMEMBERED_BATCHES)) {
    const needs = `acks=all, at least one retry, and at most ${REMEMBERED_BATCHES} requests in flight`
    throw given.refusal('enable.idempotence', `librdkafka refuses idempotence without ${needs}`)
  }
  const transactionTimeoutMs = given.integer('transaction.timeout.ms', 1000) ?? 60_000
  const timeoutMs = given.integer(['message.timeout.ms', 'delivery.timeout.ms'], 0)
  if (isTransactional && (timeoutMs ?? 0) > transactionTimeoutMs)
    throw given.refusal('message.timeout.ms', 'librdkafka refuses a message.timeout.ms above transaction.timeout.ms')
  const deliveryTimeoutMs =
    timeoutMs === 0 ? UNLIMITED : (timeoutMs ?? (isTransactional ? transactionTimeoutMs : 300_000))
  const timeouts = timeoutsIn(given)
  // The broker waits for its followers for `request.timeout.ms`. The simulated client has one timeout for both.
  const requestTimeoutMs = Math.min(timeouts.requestTimeoutMs, given.integer('request.timeout.ms', 1) ?? 30_000)
  return {
    planned: {
      acks,
      idempotent,
      retries,
      maxInFlight,
      deliveryTimeoutMs,
      ...(isTransactional && { transactionTimeoutMs }),
    },
    connection: { timeouts: { ...timeouts, requestTimeoutMs } },
  }
}

function timeoutsIn(given: Given) {
  const ms = (name: string, otherwise: number): number => Math.max(1, given.integer(name, 0) ?? otherwise)
  const refreshMs = given.integer('topic.metadata.refresh.interval.ms', -1) ?? 300_000
  return {
    requestTimeoutMs: ms('socket.timeout.ms', 60_000),
    socketConnectionSetupTimeoutMs: ms('socket.connection.setup.timeout.ms', 30_000),
    metadataMaxAgeMs: refreshMs <= 0 ? UNLIMITED : refreshMs,
    retryBackoffMs: ms('retry.backoff.ms', 100),
    retryBackoffMaxMs: ms('retry.backoff.max.ms', 1000),
    reconnectBackoffMs: ms('reconnect.backoff.ms', 100),
    reconnectBackoffMaxMs: ms('reconnect.backoff.max.ms', 10_000),
  }
}
