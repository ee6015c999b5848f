/** The producers that the sweep gives advice for, their settings, and the traffic that they get. */

import type { Compression } from '../../protocol/record-batch.ts'

export const ADVISED_CLIENTS = ['Java', 'librdkafka'] as const
export type AdvisedClient = (typeof ADVISED_CLIENTS)[number]

/** All other settings have the client's defaults. */
export interface ProducerConfig {
  readonly client: AdvisedClient
  readonly lingerMs: number
  /** The client's `batch.size`. */
  readonly batchBytes: number
  readonly codec: Compression
}

/** Java's linger time was 0 before Kafka 4.0 (KIP-1030). */
export const CLIENT_DEFAULTS: Readonly<Record<AdvisedClient, ProducerConfig>> = {
  Java: { client: 'Java', lingerMs: 5, batchBytes: 16_384, codec: 'none' },
  librdkafka: { client: 'librdkafka', lingerMs: 5, batchBytes: 1_000_000, codec: 'none' },
}

/** By their usual CPU time in a producer. A measured order would swap the first two at random. */
const CHEAPEST_FIRST = ['lz4', 'snappy', 'zstd', 'gzip'] as const

/** Those of the allowed codecs that compress, the cheapest first. */
export function cheapestFirst(allowed: readonly Compression[]): readonly Compression[] {
  return CHEAPEST_FIRST.filter((codec) => allowed.includes(codec))
}

export interface Traffic {
  /** Of all producers together. */
  readonly recordsPerSecond: number
  readonly producers: number
  readonly partitions: number
  /** The number of distinct keys, which are equally frequent and spread evenly over the partitions. 0 means no keys. */
  readonly keys: number
}

export const KEY_BYTES = 10

export function isDefault({ client, lingerMs, batchBytes, codec }: ProducerConfig): boolean {
  const usual = CLIENT_DEFAULTS[client]
  return lingerMs === usual.lingerMs && batchBytes === usual.batchBytes && codec === usual.codec
}

export function changesOnlyBatchSize(config: ProducerConfig): boolean {
  return !isDefault(config) && isDefault({ ...config, batchBytes: CLIENT_DEFAULTS[config.client].batchBytes })
}

/** The lines of a properties file. Both clients have these names. */
export function configLines({ lingerMs, batchBytes, codec }: ProducerConfig): readonly string[] {
  return [`linger.ms=${lingerMs}`, `batch.size=${batchBytes}`, `compression.type=${codec}`]
}
