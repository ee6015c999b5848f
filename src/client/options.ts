/**
 * All client options, with their units and defaults. The names are Kafka's, in camel case. A default that differs from
 * Kafka's says so.
 */

import { type Compression, REMEMBERED_BATCHES } from '../protocol/record-batch.ts'
import type { ClientSecurity } from '../wire/client-security.ts'
import { assert } from '../world/assert.ts'
import type { BufferPool } from '../world/buffer-pool.ts'
import type { Address } from '../world/network.ts'
import type { ProducerIdAndEpoch } from './partition-queue.ts'
import type { TopicPartition } from './topic-partition.ts'

/** How a client reaches its cluster. */
export interface ClientOptions {
  /** The addresses used to discover the cluster, at first and again when no known broker responds. At least one. */
  readonly bootstrap: readonly Address[]
  /** Sent with every request, for logs and quotas. Default `samsa-client`. Since 0.1. */
  readonly clientId?: string
  /** TLS and SASL, for all connections. Default: neither. Since 0.1. */
  readonly security?: ClientSecurity
  /** How long one request may wait for its response, in ms. Default 30000. Since 0.1. */
  readonly requestTimeoutMs?: number
  /** The initial backoff before a retry, in ms. It doubles after each failure (KIP-580). Default 100. Since 0.1. */
  readonly retryBackoffMs?: number
  /** The maximum backoff before a retry, in ms. Default 1000. Since 0.1. */
  readonly retryBackoffMaxMs?: number
  /** The initial backoff before reconnecting to a broker, in ms. It doubles after each failure. Default 50. Since 0.1. */
  readonly reconnectBackoffMs?: number
  /** The maximum backoff before reconnecting to a broker, in ms. Default 1000. Since 0.1. */
  readonly reconnectBackoffMaxMs?: number
  /** How long connecting and negotiating versions may take, in ms. Default 10000. Since 0.1. */
  readonly socketConnectionSetupTimeoutMs?: number
  /** Metadata older than this is refreshed on its next use, in ms. Default 300000. Since 0.1. */
  readonly metadataMaxAgeMs?: number
  /** A topic that is unused for this long is dropped from metadata requests, in ms. Default 300000. Since 0.1. */
  readonly metadataMaxIdleMs?: number
  /** The timeout of calls other than send and poll, including retries, in ms. Default 60000. Since 0.1. */
  readonly defaultApiTimeoutMs?: number
  /**
   * Whether using a missing topic creates it, if the cluster allows that (`auto.create.topics.enable`). Default: true
   * for producers and false otherwise (Kafka: true for consumers too), because reading should create nothing. Since
   * 0.1.
   */
  readonly allowAutoCreateTopics?: boolean
  /**
   * The rack of the client. A broker with a rack-aware `replica.selector.class` redirects consumers to a replica in this rack
   * (KIP-392). Default: none. Since 0.1.
   */
  readonly clientRack?: string
  /**
   * The highest version to use for some APIs, such as `{ Fetch: 11 }`, in order to act as an older client. Default: the highest
   * that both sides support. Since 0.1.
   */
  readonly apiVersionsMax?: Readonly<Record<string, number>>
  /** Called when a broker pauses a connection because of a quota. It must not throw or call the client. Since 0.1. */
  readonly onThrottle?: (pauseMs: number) => void
}

/** How a producer batches, sends and retries records. */
export interface ProducerOptions {
  /** Which replicas must have the record before it is acknowledged: none, the leader, or the whole ISR. Default 'all'. */
  readonly acks?: 0 | 1 | 'all'
  /**
   * Whether the broker deduplicates retries (KIP-98). Requires acks 'all'. Default: true if acks is 'all', otherwise
   * false.
   */
  readonly idempotent?: boolean
  /** How long a batch waits for more records, in ms. Default 5. Since 0.1. */
  readonly lingerMs?: number
  /** A batch is closed at this size, in bytes. A larger record gets its own batch. Default 16384. Since 0.1. */
  readonly batchBytes?: number
  /**
   * Records without a key stay on one partition until a batch is sent after about this many bytes, or until twice as many.
   * Java's producer uses its `batch.size` (KIP-794). Default 0: they may move with every batch (KIP-480). Since 0.1.
   */
  readonly stickyBytes?: number
  /** The maximum time from `send` to its outcome, in ms. Default 120000. Since 0.1. */
  readonly deliveryTimeoutMs?: number
  /**
   * The maximum in-flight requests per broker, and in-flight batches per partition. 1…5 if idempotent. Default 5 if
   * idempotent, otherwise 1 (Kafka: 5), because without idempotence a retry can reorder batches.
   */
  readonly maxInFlight?: number
  /**
   * The maximum total size of pending records, in bytes. A record that exceeds it fails immediately. Default 33554432.
   * Since 0.1.
   */
  readonly bufferBytes?: number
  /** The maximum size of a record, and of a request with more than one batch, in bytes. Default 1048576. Since 0.1. */
  readonly maxRequestBytes?: number
  /** How batches are compressed before they are sent. Default 'none'. Since 0.1. */
  readonly compression?: Compression
  /** The compression level, on the codec's own scale. Default: the codec's default. Since 0.1. */
  readonly compressionLevel?: number
  /** How long a record waits for its topic's metadata, in ms. Default 60000. Since 0.1. */
  readonly maxBlockMs?: number
  /**
   * The sequence number of the first record for each partition, in [0, 2^31). Tests use it to reach the wraparound
   * after 2^31 records. A broker accepts any sequence from an unknown producer (KIP-360). Default 0. Since 0.1.
   */
  readonly firstSequence?: number
  /**
   * Whether a failed batch also fails the records queued behind it for the same partition, so that the log never has a
   * record without its predecessors. Records sent after all of these have failed are sent normally. Default false.
   * Since 0.1.
   */
  readonly failsInOrder?: boolean
  /**
   * Whether an acknowledgement has the id of the topic that stored the record, which distinguishes a recreated topic from
   * its predecessor (KIP-516). Default false. Since 0.1.
   */
  readonly includeTopicIds?: boolean
}

/**
 * The options of a service's producer that fences its predecessors without transactions. A leader refuses a batch whose epoch is
 * below the newest that its partition has for that producer id (KIP-98). So a higher epoch stops all earlier producers with this id,
 * in each partition from its first record there on. That needs no permission besides Write.
 */
export interface GivenIdentity {
  /**
   * The service must store it before it is used, and never give it to a second producer, whose batches would be taken for retries.
   * The producer does not bump the epoch. If a partition needs a new one, its records fail with `EPOCH_SPENT`.
   */
  readonly identity: ProducerIdAndEpoch
  /** Replaces the producer's compression, because a second producer would need another epoch. Called when a batch is first sent. */
  readonly encodingOf?: (partition: TopicPartition) => Encoding
}

/** How a batch is compressed. */
export type Encoding = Pick<ProducerSettings, 'compression' | 'compressionLevel'>

/** `read_committed` skips the records of aborted transactions, and stops at the oldest open one (KIP-98). */
export type IsolationLevel = 'read_uncommitted' | 'read_committed'

/** The options of a call that reads a topic or looks up its offsets. */
export interface ReadOptions {
  readonly isolationLevel?: IsolationLevel
}

/** How a consumer fetches records. */
export interface ConsumerOptions {
  /** How long the broker holds a fetch that has less than `fetchMinBytes`, in ms. Default 500. Since 0.1. */
  readonly fetchMaxWaitMs?: number
  /** The broker responds to a fetch as soon as it has this many bytes. Default 1. Since 0.1. */
  readonly fetchMinBytes?: number
  /** The maximum bytes that a fetch requests over all partitions. Default 52428800. Since 0.1. */
  readonly fetchMaxBytes?: number
  /**
   * The maximum bytes that a fetch requests per partition. A larger first batch is still returned whole. Default
   * 1048576.
   */
  readonly maxPartitionFetchBytes?: number
  /** The most records one poll returns. Default 500. Since 0.1. */
  readonly maxPollRecords?: number
  /** A poll returns no further record once its records have this many bytes after decompression. Default 52428800. Since 0.1. */
  readonly maxPollBytes?: number
  /** Whether fetches list only the partitions that changed since the last fetch (KIP-227). Default true. Since 0.1. */
  readonly fetchSessions?: boolean
  /**
   * What to do if the position is out of range: go to the log's start, go to its end, or report an error. Default
   * 'error' (Kafka: latest), so that records are skipped only if the caller asks for that. Since 0.1.
   */
  readonly autoOffsetReset?: 'earliest' | 'latest' | 'error'
  /** Whether every batch's checksum is verified. Default true. Since 0.1. */
  readonly checkCrcs?: boolean
  /** Whether records of aborted and open transactions are read (KIP-98). Default 'read_uncommitted'. Since 0.1. */
  readonly isolationLevel?: IsolationLevel
  /** Whether each record has the id of the topic that it was fetched from (KIP-516). Default false. Since 0.1. */
  readonly includeTopicIds?: boolean
}

/** Client options with the defaults filled in. */
export type ClientSettings = Required<Omit<ClientOptions, 'onThrottle'>> &
  Pick<ClientOptions, 'onThrottle'> & {
    /** The pool for batches and responses. Only producers and consumers have one, because they keep no bytes of a response. */
    readonly buffers?: BufferPool | undefined
  }
/** Producer options with the defaults filled in. */
export type ProducerSettings = Required<Omit<ProducerOptions, 'compressionLevel'>> &
  Pick<ProducerOptions, 'compressionLevel'> &
  Partial<GivenIdentity>
/** Consumer options with the defaults filled in. */
export type ConsumerSettings = Required<ConsumerOptions>

/** Fills in the defaults. */
export function clientSettings(options: ClientOptions): ClientSettings {
  assert(options.bootstrap.length > 0, 'a client has at least one bootstrap address')
  return {
    clientId: 'samsa-client',
    security: {},
    requestTimeoutMs: 30_000,
    retryBackoffMs: 100,
    retryBackoffMaxMs: 1000,
    reconnectBackoffMs: 50,
    reconnectBackoffMaxMs: 1000,
    socketConnectionSetupTimeoutMs: 10_000,
    metadataMaxAgeMs: 300_000,
    metadataMaxIdleMs: 300_000,
    defaultApiTimeoutMs: 60_000,
    allowAutoCreateTopics: false,
    clientRack: '',
    apiVersionsMax: {},
    ...options,
  }
}

/** Fills in the defaults and checks that the options are consistent. */
export function producerSettings(options: ProducerOptions): ProducerSettings {
  const acks = options.acks ?? 'all'
  const idempotent = options.idempotent ?? acks === 'all'
  const settings: ProducerSettings = {
    lingerMs: 5,
    batchBytes: 16_384,
    stickyBytes: 0,
    deliveryTimeoutMs: 120_000,
    maxInFlight: idempotent ? REMEMBERED_BATCHES : 1,
    bufferBytes: 33_554_432,
    maxRequestBytes: 1_048_576,
    maxBlockMs: 60_000,
    firstSequence: 0,
    failsInOrder: false,
    includeTopicIds: false,
    compression: 'none',
    ...options,
    acks,
    idempotent,
  }
  assert(!idempotent || acks === 'all', "an idempotent producer has acks 'all'")
  assert(settings.maxInFlight >= 1, 'at least one request may be in flight')
  assert(
    !idempotent || settings.maxInFlight <= REMEMBERED_BATCHES,
    `an idempotent producer has at most ${REMEMBERED_BATCHES} requests in flight`,
  )
  return settings
}

/** Fills in the defaults. */
export function consumerSettings(options: ConsumerOptions): ConsumerSettings {
  return {
    fetchMaxWaitMs: 500,
    fetchMinBytes: 1,
    fetchMaxBytes: 52_428_800,
    maxPartitionFetchBytes: 1_048_576,
    maxPollRecords: 500,
    maxPollBytes: 52_428_800,
    fetchSessions: true,
    autoOffsetReset: 'error',
    checkCrcs: true,
    isolationLevel: 'read_uncommitted',
    includeTopicIds: false,
    ...options,
  }
}
