/**
 * kafkajs with `eachMessage`. The names are those of its options, such as `retry.retries`. Its behaviour is modelled in
 * `src/sim/programs/what-if/kafkajs`. Source: `src/index.js`, `src/producer/index.js` and `src/consumer/index.js` of 2.2.4.
 */

import { REMEMBERED_BATCHES } from '../../protocol/record-batch.ts'
import { ACKS, type ClientModel, UNLIMITED } from './client-model.ts'
import type { Given } from './given.ts'
import { anyOf } from './names.ts'

/** Also with `idempotent=true`, because `Kafka.producer` hides the higher default that its producer has for that. */
const RETRIES = 5

export const kafkajs: ClientModel = {
  producer(given) {
    const isTransactional = given.isSet('transactionalId')
    const isAsked = given.flag('idempotent') ?? false
    const idempotent = isAsked || isTransactional
    const acks = given.choice('acks', ACKS) ?? 'all'
    const retries = retriesIn(given)
    if ((idempotent && acks !== 'all') || (isAsked && retries === 0))
      throw given.refusal('idempotent', 'kafkajs refuses idempotence and transactions without acks=-1 and a retry')
    const inFlight = given.integer('maxInFlightRequests', 1) ?? UNLIMITED
    const maxInFlight = idempotent ? Math.min(inFlight, REMEMBERED_BATCHES) : inFlight
    const transactionTimeoutMs = given.integer('transactionTimeout', 1) ?? 60_000
    const planned = { acks, idempotent, retries, maxInFlight, deliveryTimeoutMs: UNLIMITED }
    return {
      planned: { ...planned, ...(isTransactional && { transactionTimeoutMs }) },
      connection: { timeouts: timeoutsIn(given) },
    }
  },
  consumer(given, { brokers, partitions, workMs }) {
    const sessionTimeoutMs = given.integer('sessionTimeout', 1) ?? 30_000
    // It has a fetch loop for each broker, and one that gets no records sends heartbeats during the handler.
    const hasIdleLoop = partitions < brokers
    const isAutomatic = given.flag('autoCommit') ?? true
    return {
      planned: {
        commits: isAutomatic ? 'after-batch' : 'after-poll',
        commitIntervalMs: UNLIMITED,
        storesEarly: false,
        retries: retriesIn(given),
        isFedByAllBrokers: !hasIdleLoop,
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
      connection: { timeouts: timeoutsIn(given) },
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
    'A consumer of kafkajs that has crashed without a restart is assumed to end its process, which is restarted.',
  ],
}

function retriesIn(given: Given): number {
  return Math.min(UNLIMITED, given.integer('retry.retries', 0, Infinity) ?? RETRIES)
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
