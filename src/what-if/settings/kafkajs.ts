/**
 * kafkajs with `eachMessage`. The names are those of its options, such as `retry.retries`. While it has records from every
 * broker, it sends heartbeats only between two records, so the session bounds the time for one. With `autoCommit=false` the
 * application commits after each record.
 * Source: `src/index.js`, `src/producer/index.js`, and `runner.js` and `fetchManager.js` in `src/consumer` of 2.2.4.
 */

import { REMEMBERED_BATCHES } from '../../protocol/record-batch.ts'
import { gap } from '../gap.ts'
import { ACKS, type ClientModel, UNLIMITED } from './client-model.ts'
import type { Given } from './given.ts'
import { anyOf } from './names.ts'

/** With these versions a client gets no hint of a new leader, and no notice that its log was truncated. */
const like = 'kafka-2.4'

/** The time for a call besides the backoffs of its retries. */
const CALL_MS = 1000

const REUSED_SEQUENCES = gap(
  'Not modelled: with idempotent=true or transactions, kafkajs gives the sequence number of a failed request to the next send. That can lose acknowledged records, and repeat or reorder others.',
)
const UNSENT_COMMIT = gap(
  'Not modelled: after disconnect(), commitOffsets() of kafkajs resolves without sending, so a clean restart repeats the record in work.',
  { questions: ['handledTwice'], level: 'routine' },
)

export const kafkajs: ClientModel = {
  producer(given) {
    const isTransactional = given.isSet('transactionalId')
    const idempotent = (given.flag('idempotent') ?? false) || isTransactional
    const acks = given.choice('acks', ACKS) ?? 'all'
    const retries = given.integer('retry.retries', 0, Infinity) ?? (idempotent ? UNLIMITED : 5)
    if (idempotent && (acks !== 'all' || retries === 0))
      throw given.refusal('idempotent', 'kafkajs refuses idempotence and transactions without acks=-1 and a retry')
    const inFlight = given.integer('maxInFlightRequests', 1) ?? UNLIMITED
    const maxInFlight = idempotent ? Math.min(inFlight, REMEMBERED_BATCHES) : inFlight
    const transactionTimeoutMs = given.integer('transactionTimeout', 1) ?? 60_000
    const planned = { acks, idempotent, retries, retriesApart: !idempotent, maxInFlight, deliveryTimeoutMs: UNLIMITED }
    return {
      planned: { ...planned, ...(isTransactional && { transactionTimeoutMs }) },
      connection: { like, timeouts: timeoutsIn(given) },
      gaps: idempotent ? [REUSED_SEQUENCES] : [],
    }
  },
  consumer(given, { brokers, partitions, workMs }) {
    const sessionTimeoutMs = given.integer('sessionTimeout', 1) ?? 30_000
    // It has a fetch loop for each broker, and one that gets no records sends heartbeats during the handler.
    const hasIdleLoop = partitions < brokers
    const timeouts = timeoutsIn(given)
    const retries = Math.min(given.integer('retry.retries', 0, Infinity) ?? 5, 20)
    const backoffs = Array.from({ length: retries }, (_, at) =>
      Math.min(timeouts.retryBackoffMs * (1 << at), timeouts.retryBackoffMaxMs),
    )
    const retriesMs = Math.min(
      UNLIMITED,
      backoffs.reduce((sum, ms) => sum + ms, CALL_MS),
    )
    const isAutomatic = given.flag('autoCommit') ?? true
    return {
      planned: {
        commits: isAutomatic ? 'after-batch' : 'after-poll',
        commitIntervalMs: UNLIMITED,
        storesEarly: false,
        restartsOnTimeout: true,
        maxPollRecords: 1,
        maxPollIntervalMs: hasIdleLoop ? sessionTimeoutMs + 2 * workMs : sessionTimeoutMs,
        reset: given.flag('fromBeginning') === true ? 'earliest' : 'latest',
        isolationLevel: given.flag('readUncommitted') === true ? 'read_uncommitted' : 'read_committed',
        isStatic: false,
        protocol: 'classic',
        sessionTimeoutMs,
        heartbeatIntervalMs: given.integer('heartbeatInterval', 1) ?? 3000,
        assignors: ['roundrobin'],
      },
      connection: { like, timeouts: { ...timeouts, defaultApiTimeoutMs: retriesMs } },
      gaps: isAutomatic ? [] : [UNSENT_COMMIT],
    }
  },
  irrelevant: anyOf('clientId|logLevel|allowAutoTopicCreation'),
  premises: {
    connections: anyOf('brokers|groupId|(ssl|sasl)(.*)?|authenticationTimeout|reauthenticationThreshold'),
    load: anyOf('(min|max)Bytes(PerPartition)?|maxWaitTimeInMs'),
    encoding: anyOf('compression'),
  },
  notModelled: anyOf(
    'timeout|enforceRequestTimeout|retry.*|rebalanceTimeout|autoCommit(Interval|Threshold)|partitionsConsumedConcurrently',
    'eachBatchAutoResolve|rackId|createPartitioner|partitionAssigners',
  ),
  harmless: {
    timeout: '30000',
    enforceRequestTimeout: 'true',
    'retry.factor': '0.2',
    'retry.multiplier': '2',
    rebalanceTimeout: '60000',
    partitionsConsumedConcurrently: '1',
    eachBatchAutoResolve: 'true',
  },
  differences: [
    'A slow handler costs a consumer of kafkajs its session only while it has records from every broker. That is assumed to be possible if the topic has a partition for each broker.',
    'kafkajs retries each call of send by itself, so calls that overlap can change their order after any retry, also with maxInFlightRequests=1. The simulated idempotent producer keeps one queue for each partition instead.',
    'The producer of kafkajs also counts failed connections as retries, so it gives up sooner.',
  ],
}

function timeoutsIn(given: Given) {
  return {
    requestTimeoutMs: given.integer('requestTimeout', 1) ?? 30_000,
    socketConnectionSetupTimeoutMs: given.integer('connectionTimeout', 1) ?? 1000,
    metadataMaxAgeMs: given.integer('metadataMaxAge', 1) ?? 300_000,
    retryBackoffMs: given.integer('retry.initialRetryTime', 1) ?? 300,
    retryBackoffMaxMs: given.integer('retry.maxRetryTime', 1) ?? 30_000,
  }
}
