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

/** The lines of a properties file. Both clients have these names. */
export function configLines({ lingerMs, batchBytes, codec }: ProducerConfig): readonly string[] {
  return [`linger.ms=${lingerMs}`, `batch.size=${batchBytes}`, `compression.type=${codec}`]
}
