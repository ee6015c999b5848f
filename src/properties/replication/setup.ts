/** What a case begins with. The times and sizes are so small that a few steps reach each limit. */

import * as fc from 'fast-check'
import { RACK_AWARE_SELECTOR } from '../../broker/config/replication-settings.ts'
import { counted } from '../../render/figures.ts'
import type { Sizes } from '../../world/sizes.ts'
import { asTexts } from '../harness/setups.ts'
import { listed, settingsInWords } from '../harness/words.ts'

export interface Setup {
  /** Decides the latencies of the disks, and what a power loss keeps. */
  readonly seed: number
  readonly brokers: number
  /** The number of partitions of each topic. */
  readonly topics: Readonly<Record<string, number>>
  readonly minInSync: number
  /** Whether a refused ISR change keeps the partition epoch, if `minInSync` is 2. See decision 0024. */
  readonly hasApacheController: boolean
  readonly segmentBytes: number
  readonly fetchBytes: number
  /** How much a follower's fetch waits for. Default: 1. */
  readonly fetchBytesMin?: number
  readonly sessionSlots: number
  /** How many partitions a broker updates, loads or checks at once. */
  readonly slice: number
  /** How often a broker applies retention, compacts and writes its checkpoints. */
  readonly upkeepMs: number
  /** The memory for the batches that a leader keeps for its followers. */
  readonly tailBytes?: number
  readonly topicSettings?: Readonly<Record<string, string>>
  readonly ignoresCase?: boolean
  readonly fetchMemoryBytes?: number
  readonly pieceBytes?: number
}

export const FETCH_WAIT_MS = 100
export const BACKOFF_MS = 40
export const LAG_MS = 200
export const TIMEOUT_MS = 150
export const PRODUCER_EXPIRATION_MS = 600
/** How long a broker waits for a flush or for a transaction coordinator. */
export const REQUEST_TIMEOUT_MS = 1000

export function setups(own: { readonly [Name in keyof Setup]?: fc.Arbitrary<Setup[Name] & {}> }): fc.Arbitrary<Setup> {
  return fc.record({
    seed: fc.nat(999),
    brokers: fc.constant(3),
    topics: fc.constant({ a: 1 }),
    minInSync: fc.constantFrom(1, 2),
    hasApacheController: fc.boolean(),
    segmentBytes: fc.constantFrom(10_000, 200),
    fetchBytes: fc.constantFrom(1000, 1, 170),
    sessionSlots: fc.constantFrom(9, 9, 1, 0),
    slice: fc.constantFrom(9, 1),
    upkeepMs: fc.constant(1000),
    tailBytes: fc.constantFrom(100_000, 1000, 0),
    ...own,
  }) as fc.Arbitrary<Setup>
}

export function describeSetup(setup: Setup): string[] {
  const { brokers, topics, segmentBytes, sessionSlots, topicSettings, ignoresCase, hasApacheController } = setup
  const names = Object.entries(topics).flatMap(([topic, count]) =>
    Array.from({ length: count }, (_, at) => `${topic}-${at}`),
  )
  const settings = Object.entries(settingsOf(setup)).filter(([name]) =>
    /insync|^replica\.(lag|socket|fetch)/.test(name),
  )
  return [
    `${counted(brokers, 'broker')}${ignoresCase ? ', whose disks ignore case,' : ''} with a replica of ${listed(names)} each. The steps play the clients, the network and the controller${hasApacheController ? ", which refuses ISR changes as Apache Kafka's does" : ''}.`,
    `Broker settings: ${settingsInWords({ ...Object.fromEntries(settings), 'max.incremental.fetch.session.cache.slots': sessionSlots })}`,
    `Topic settings: ${settingsInWords({ 'segment.bytes': segmentBytes, ...topicSettings })}`,
  ]
}

export function brokerIdsOf({ brokers }: Setup): [number, ...number[]] {
  return [1, ...Array.from({ length: brokers - 1 }, (_, at) => at + 2)]
}

export function sizesOf({ slice, tailBytes = 100_000, fetchMemoryBytes = 1_000_000 }: Setup): Sizes {
  return {
    retryPauseMs: 50,
    stopWaitMs: 10,
    fetchSessionIdleMs: 2 * FETCH_WAIT_MS,
    logsAtOnce: slice,
    tailBytes,
    fetchMemoryBytes,
  }
}

export function settingsOf(setup: Setup): Record<string, string> {
  return asTexts({
    'replica.fetch.wait.max.ms': FETCH_WAIT_MS,
    'replica.fetch.backoff.ms': BACKOFF_MS,
    'replica.lag.time.max.ms': LAG_MS,
    'replica.socket.timeout.ms': TIMEOUT_MS,
    'replica.fetch.max.bytes': setup.fetchBytes,
    ...(setup.fetchBytesMin !== undefined && { 'replica.fetch.min.bytes': setup.fetchBytesMin }),
    'replica.selector.class': RACK_AWARE_SELECTOR,
    'replica.high.watermark.checkpoint.interval.ms': setup.upkeepMs,
    'log.flush.offset.checkpoint.interval.ms': 3 * setup.upkeepMs,
    'log.retention.check.interval.ms': setup.upkeepMs,
    'log.cleaner.backoff.ms': setup.upkeepMs,
    'log.cleaner.min.cleanable.ratio': 0,
    'log.cleaner.delete.retention.ms': 10,
    'log.segment.delete.delay.ms': 20,
    'min.insync.replicas': setup.minInSync,
    'producer.id.expiration.ms': PRODUCER_EXPIRATION_MS,
    'producer.id.expiration.check.interval.ms': 200,
    'add.partitions.to.txn.retry.backoff.max.ms': 0,
    'internal.request.timeout.ms': REQUEST_TIMEOUT_MS,
    'internal.replica.side.fetch.wait.ms': 50,
    'internal.metadata.slice.partitions': setup.slice,
    'internal.log.slice.logs': setup.slice,
    'internal.log.read.bytes': 1024,
    'internal.disk.reserve.bytes': 4096,
    'internal.fetch.piece.bytes': setup.pieceBytes ?? 100_000,
    'internal.produce.background.bytes': 90,
  })
}
