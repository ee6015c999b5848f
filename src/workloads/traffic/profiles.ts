/**
 * The traffic of the five uses, named as their workloads are: keys, sizes, rates, bursts, and the settings that suit each.
 * The figures are plausible choices, not measurements of a production system.
 */

import type { ProducerOptions } from '../../client/options.ts'
import type { Distributions } from './distributions.ts'

export interface TrafficProfile {
  readonly name: string
  /** The mean rate, bursts included. */
  readonly recordsPerSecond: number
  /** For the first `forMs` of every `everyMs`, the rate is `factor` times that of the rest. */
  readonly burst: { readonly everyMs: number; readonly forMs: number; readonly factor: number }
  readonly producer: ProducerOptions
  /** How many applications each read all records. */
  readonly readers: number
  readonly isCompacted?: boolean
  /** Whether a stream processor sits between the producer and the readers. */
  readonly isProcessed?: boolean
  /** The value is sent as JSON; null deletes the key. */
  record(draw: Distributions): { readonly key: string; readonly value: object | null }
}

export const trafficProfiles: readonly TrafficProfile[] = [
  {
    name: 'activity-tracking',
    recordsPerSecond: 5000,
    burst: { everyMs: 5000, forMs: 1000, factor: 3 },
    producer: { lingerMs: 10, compression: 'lz4' },
    readers: 3,
    record: (draw) => ({
      key: `user-${draw.skewed(100_000)}`,
      value: {
        action: draw.pick(['view', 'scroll', 'click', 'search', 'add-to-cart', 'purchase']),
        page: `/products/${draw.skewed(5000)}`,
        session: draw.id(),
        context: draw.text(draw.size(120, 2000)),
      },
    }),
  },
  {
    name: 'messaging',
    recordsPerSecond: 500,
    burst: { everyMs: 5000, forMs: 250, factor: 10 },
    producer: { lingerMs: 0 },
    readers: 1,
    record: (draw) => ({
      key: `recipient-${draw.below(20_000)}`,
      value: { id: draw.id(), channel: draw.pick(['push', 'email', 'sms']), body: draw.text(draw.size(1000, 64_000)) },
    }),
  },
  {
    name: 'metrics-and-logs',
    recordsPerSecond: 10_000,
    burst: { everyMs: 1000, forMs: 200, factor: 4 },
    producer: { acks: 1, lingerMs: 50, batchBytes: 65_536, compression: 'lz4' },
    readers: 2,
    record: (draw) => ({
      key: `host-${draw.below(500)}`,
      value:
        draw.below(5) === 0
          ? { level: draw.pick(['info', 'debug', 'warn', 'error']), line: draw.text(draw.size(150, 8000)) }
          : { metric: draw.pick(['http.latency', 'cpu.load', 'memory.used', 'disk.queue']), value: draw.size(40, 1e6) },
    }),
  },
  {
    name: 'changing-tables',
    recordsPerSecond: 2000,
    burst: { everyMs: 2500, forMs: 250, factor: 5 },
    producer: { lingerMs: 5 },
    readers: 2,
    isCompacted: true,
    record: (draw) => ({
      key: `account-${draw.skewed(50_000)}`,
      value:
        draw.below(20) === 0
          ? null
          : { transaction: draw.id(), balance: draw.size(5000, 1e9), profile: draw.text(draw.size(300, 4000)) },
    }),
  },
  {
    name: 'stream-processing',
    recordsPerSecond: 2000,
    burst: { everyMs: 5000, forMs: 1000, factor: 2 },
    producer: { lingerMs: 5 },
    readers: 1,
    isProcessed: true,
    record: (draw) => ({
      key: `/products/${draw.skewed(5000)}`,
      value: { user: draw.skewed(100_000), session: draw.id(), dwellMs: draw.size(4000, 600_000) },
    }),
  },
]
