/** Record batches with a correct length and checksum, whose header fields, timestamps and deltas may be extreme. */

import {
  BATCH_ATTRIBUTE,
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  COMPRESSIONS,
  LOG_OVERHEAD,
} from '../../../src/protocol/record-batch.ts'
import { compressBatch } from '../../../src/protocol/record-batch-compression.ts'
import { writeCrc } from '../../../src/protocol/record-batch-patch.ts'
import { simCodecs } from '../../../src/sim/devices/sim-codecs.ts'
import type { ExtremeValues } from './extreme-values.ts'

export interface PlausibleBatch {
  readonly count: number
  readonly timestamp: number | bigint
  readonly producerId: number | bigint
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly isTransactional?: boolean
}

export function recordBatch(values: ExtremeValues, plausible: PlausibleBatch): Uint8Array {
  const { dice } = values
  const baseTimestamp = values.integer(64, plausible.timestamp)
  const deltas = Array.from({ length: plausible.count }, (_, index) => values.integer(64, index))
  const records = deltas.flatMap((delta, index) => record(values, delta, index))
  const plain = new Uint8Array(BATCH_HEADER_BYTES + records.length)
  plain.set(records, BATCH_HEADER_BYTES)
  new DataView(plain.buffer).setInt32(BATCH_FIELD.batchLength, plain.length - LOG_OVERHEAD)
  plain[BATCH_FIELD.magic] = 2
  const batch = dice.onceIn(8) ? compressBatch(plain, simCodecs, dice.oneOf(COMPRESSIONS.slice(1))) : plain
  const view = new DataView(batch.buffer, batch.byteOffset)
  const maxTimestamp = baseTimestamp + deltas.toSorted((a, b) => Number(b - a))[0]!
  const transactional = plausible.isTransactional ? BATCH_ATTRIBUTE.transactional : 0
  const flags = transactional ^ (values.replacesNext() ? 1 << dice.below(16) : 0)
  view.setBigInt64(BATCH_FIELD.baseOffset, values.integer(64, 0))
  view.setInt32(BATCH_FIELD.leaderEpoch, Number(values.integer(32, -1)))
  view.setInt16(BATCH_FIELD.attributes, view.getInt16(BATCH_FIELD.attributes) ^ flags)
  view.setInt32(BATCH_FIELD.lastOffsetDelta, Number(values.integer(32, plausible.count - 1)))
  view.setBigInt64(BATCH_FIELD.baseTimestamp, baseTimestamp)
  view.setBigInt64(BATCH_FIELD.maxTimestamp, values.integer(64, maxTimestamp))
  view.setBigInt64(BATCH_FIELD.producerId, values.integer(64, plausible.producerId))
  view.setInt16(BATCH_FIELD.producerEpoch, Number(values.integer(16, plausible.producerEpoch)))
  view.setInt32(BATCH_FIELD.baseSequence, Number(values.integer(32, plausible.baseSequence)))
  view.setInt32(BATCH_FIELD.recordCount, Number(values.integer(32, plausible.count)))
  writeCrc(batch, 0, simCodecs.crc32c)
  return batch
}

/** A record with one of a few keys; some are tombstones. */
function record(values: ExtremeValues, timestampDelta: bigint, index: number): number[] {
  const { dice } = values
  const key = values.replacesNext() ? dice.oneOf([null, []]) : [dice.below(4)]
  const value = dice.onceIn(5) ? null : Array<number>(dice.below(40)).fill(118)
  const headers = values.replacesNext() ? [...varint(1n), ...sized([]), ...sized(null)] : varint(0n)
  const offsetDelta = values.integer(32, index)
  return sized([0, ...varint(timestampDelta), ...varint(offsetDelta), ...sized(key), ...sized(value), ...headers])
}

function sized(bytes: readonly number[] | null): number[] {
  return [...varint(BigInt(bytes?.length ?? -1)), ...(bytes ?? [])]
}

/** Zigzag encoding, as records use it. */
function varint(value: bigint): number[] {
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, (value << 1n) ^ (value >> 63n))
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return [...bytes, Number(rest)]
}
