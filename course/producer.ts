// handouts/producer.md

import type { Hash, Limits, OpenBatch } from './types.js'

export function partitionOfKey(key: Uint8Array, partitions: number, murmur2: Hash): number {
  return 0
}

export function sendAt(batch: OpenBatch, limits: Limits): number {
  return batch.lastMs
}

export function partitionWithoutKey(waiting: number[]): number {
  return 0
}
