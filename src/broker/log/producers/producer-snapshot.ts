/**
 * A producer snapshot: the contents of `ProducerState` just before an offset, so that recovery need not read the whole log.
 * The file is named after that offset: `%020d.snapshot`.
 *
 * ```
 * [version i16 = 1][crc u32, CRC-32C of all that follows][count i32] count × [producerId i64][epoch i16]
 *   [lastSequence i32][lastOffset i64][offsetDelta i32][timestamp i64][coordinatorEpoch i32][currentTxnFirstOffset i64]
 * ```
 *
 * A row describes one batch; its offset is −1 if the producer has only a marker. A producer has a row for each batch that it
 * may retry, oldest first. Kafka writes only the last of these rows, and when it reads several, each replaces the one before,
 * so both programs read each other's snapshots (`docs/internals/decisions/0023-five-batches-in-a-snapshot.md`).
 */

import { NONE, nextSequence, REMEMBERED_BATCHES } from '../../../protocol/record-batch.ts'
import { nearestSafeInteger } from '../../../protocol/schema.ts'
import type { Codecs } from '../../../world/codecs.ts'
import type { BatchMetadata, ProducerEntry } from './producer-entry.ts'

const HEADER_BYTES = 10
const CRC_AT = 2
const CRC_FROM = 6
const COUNT_AT = 6
const ROW_BYTES = 46

/** Encodes the entries with at most `batchesMax` (≥ 1) of each producer's latest batches. */
export function encodeProducerSnapshot(
  entries: readonly ProducerEntry[],
  codecs: Codecs,
  batchesMax = REMEMBERED_BATCHES,
): Uint8Array {
  const earlierOf = ({ batches }: ProducerEntry) => batches.slice(-batchesMax, -1)
  const rows = entries.reduce((sum, entry) => sum + earlierOf(entry).length + 1, 0)
  const bytes = new Uint8Array(HEADER_BYTES + rows * ROW_BYTES)
  const view = new DataView(bytes.buffer)
  view.setInt16(0, 1)
  view.setInt32(COUNT_AT, rows)
  let at = HEADER_BYTES
  const write = (entry: ProducerEntry, batch: BatchMetadata | undefined, timestamp: number, firstOffset: number) => {
    view.setBigInt64(at, BigInt(entry.producerId))
    view.setInt16(at + 8, entry.epoch)
    view.setInt32(at + 10, batch?.lastSequence ?? NONE)
    view.setBigInt64(at + 14, BigInt(batch?.lastOffset ?? NONE))
    view.setInt32(at + 22, batch?.offsetDelta ?? 0)
    view.setBigInt64(at + 26, BigInt(timestamp))
    view.setInt32(at + 34, entry.coordinatorEpoch)
    view.setBigInt64(at + 38, BigInt(firstOffset))
    at += ROW_BYTES
  }
  for (const entry of entries) {
    // Kafka skips expired rows. An earlier row must not outlive the last one, or Kafka would take it for the latest batch.
    for (const batch of earlierOf(entry)) write(entry, batch, Math.min(batch.timestamp, entry.lastTimestamp), NONE)
    write(entry, entry.batches.at(-1), entry.lastTimestamp, entry.currentTransactionFirstOffset)
  }
  view.setUint32(CRC_AT, codecs.crc32c(bytes, CRC_FROM, bytes.length))
  return bytes
}

/** Whether a snapshot has the right version, length and checksum. `bytes` must hold at least the header. */
export function isWholeSnapshot(bytes: Uint8Array, codecs: Codecs): boolean {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (view.getInt16(0) !== 1 || bytes.length !== HEADER_BYTES + view.getInt32(COUNT_AT) * ROW_BYTES) return false
  return view.getUint32(CRC_AT) === codecs.crc32c(bytes, CRC_FROM, bytes.length)
}

/** Parses a snapshot into one entry for each producer. Returns undefined if `isWhole` rejects it. */
export function parseProducerSnapshot(
  bytes: Uint8Array,
  codecs: Codecs,
  isWhole = isWholeSnapshot,
): ProducerEntry[] | undefined {
  if (bytes.length < HEADER_BYTES || !isWhole(bytes, codecs)) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const count = Math.min(view.getInt32(COUNT_AT), Math.floor((bytes.length - HEADER_BYTES) / ROW_BYTES))
  const entries = new Map<number, ProducerEntry>()
  for (let index = 0; index < count; index++) {
    const row = parseRow(view, HEADER_BYTES + index * ROW_BYTES)
    const before = entries.get(row.producerId)
    const earlier = before?.epoch === row.epoch ? before.batches : []
    entries.set(row.producerId, { ...row, batches: [...earlier, ...row.batches].slice(-REMEMBERED_BATCHES) })
  }
  return [...entries.values()]
}

function parseRow(view: DataView, at: number): ProducerEntry {
  const lastSequence = view.getInt32(at + 10)
  const offsetDelta = view.getInt32(at + 22)
  const lastTimestamp = nearestSafeInteger(view.getBigInt64(at + 26))
  const batch = {
    // Sequence numbers wrap, so the first may be larger than the last.
    firstSequence: lastSequence < 0 ? NONE : nextSequence(lastSequence, 2 ** 31 - offsetDelta),
    lastSequence,
    lastOffset: nearestSafeInteger(view.getBigInt64(at + 14)),
    offsetDelta,
    timestamp: lastTimestamp,
  }
  return {
    producerId: nearestSafeInteger(view.getBigInt64(at)),
    epoch: view.getInt16(at + 8),
    batches: batch.lastOffset < 0 ? [] : [batch],
    lastTimestamp,
    coordinatorEpoch: view.getInt32(at + 34),
    currentTransactionFirstOffset: nearestSafeInteger(view.getBigInt64(at + 38)),
  }
}
