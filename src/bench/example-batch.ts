/** The data of the micro-benchmarks. It never changes, so that runs can be compared. */

import type { Crc32c } from '../compression/crc32c.ts'
import { encodeBatch } from '../protocol/record-batch-encode.ts'

/** A typical batch of records with values of 100 bytes and keys of 10. Their content is a fixed pattern. */
export function exampleBatch(recordCount: number, crc32c: Crc32c): Uint8Array {
  const records = Array.from({ length: recordCount }, (_, index) => ({
    timestamp: 1_700_000_000_000 + index,
    key: pattern(10, index),
    value: pattern(100, index),
  }))
  return encodeBatch({ baseOffset: 0, producerId: 7, producerEpoch: 0, baseSequence: 0, records }, crc32c)
}

/** Returns `length` pseudo-random bytes that depend only on the seed. */
export function pattern(length: number, seed: number): Uint8Array {
  const bytes = new Uint8Array(length)
  let state = (seed + 1) * 0x9e37_79b1
  for (let index = 0; index < length; index++) {
    state = (Math.imul(state, 0x0019_660d) + 0x3c6e_f35f) | 0
    bytes[index] = state >>> 24
  }
  return bytes
}
