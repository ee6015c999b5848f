/**
 * Loads a shard by applying its partition's whole log. The log is read in pieces and applied in slices, so a large log
 * does not block the event loop.
 *
 * Offsets removed by compaction are skipped. Control batches are ignored, except for transaction markers. Source:
 * Kafka's `CoordinatorLoaderImpl`.
 */

import { readEndTxnMarker } from '../../protocol/control-records.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchProducerId,
  isControlBatch,
  isTransactionalBatch,
} from '../../protocol/record-batch.ts'
import { decompressBatch } from '../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../protocol/records.ts'
import { CompressionError } from '../../world/codecs.ts'
import type { World } from '../../world/world.ts'
import { inSlices } from '../delayed/slices.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { Shard } from './shard.ts'

const READ_PAUSE_US = 200_000

export interface Replay {
  readonly world: Pick<World, 'clock' | 'codecs'>
  readonly log: Pick<PartitionLog, 'startOffset' | 'endOffset' | 'read'>
  readonly shard: Pick<Shard, 'apply' | 'transactionEnded'>
  /** The size of one read, unless a single batch is larger. */
  readonly pieceBytes: number
  /** The number of records that are applied in one event. */
  readonly sliceRecords: number
  /** A failed read may succeed later, so it is tried this many times before the log counts as damaged. */
  readonly readAttempts: number
  /** If this returns false, loading stops and `done` is never called. */
  readonly goesOn: () => boolean
}

/**
 * Calls `done` when the log is applied, or with the reason why it cannot be. For an empty log, it does so
 * synchronously.
 */
export function replayLog(replay: Replay, done: (problem: string | undefined) => void): void {
  replayFrom(replay, replay.log.startOffset, done)
}

function replayFrom(replay: Replay, from: number, done: (problem: string | undefined) => void, attempt = 1): void {
  const { world, log, goesOn } = replay
  const upTo = log.endOffset
  // The log start offset may advance during loading.
  const offset = Math.max(from, log.startOffset)
  if (offset >= upTo) return done(undefined)
  log.read({ offset, upTo, maxBytes: replay.pieceBytes, atLeastOne: true }, (error, batches) => {
    if (!goesOn()) return
    if (error !== undefined) {
      if (error.code === 'CORRUPT' || attempt === replay.readAttempts) return done(error.message)
      return void world.clock.setTimer(READ_PAUSE_US, () => {
        if (goesOn()) replayFrom(replay, offset, done, attempt + 1)
      })
    }
    // Compaction may have removed everything up to the log end.
    if (batches.length === 0) return done(undefined)
    const slices = { clock: world.clock, stepsMax: replay.sliceRecords, goesOn }
    inSlices(slices, applyBatches(replay, batches, offset), (end) =>
      typeof end === 'string' ? done(end) : replayFrom(replay, end, done),
    )
  })
}

/** Applies the records at or above `from`, one per step. The read has verified the checksums. Returns the next offset, or a description of the damage. */
function* applyBatches(replay: Replay, bytes: Uint8Array, from: number): Generator<void, number | string> {
  let end = from
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
    const problem = yield* applyBatch(replay, bytes, at, from)
    if (problem !== undefined) return `the batch at offset ${batchBaseOffset(bytes, at)}: ${problem}`
    end = batchLastOffset(bytes, at) + 1
  }
  return end
}

function* applyBatch(
  { shard, world }: Replay,
  bytes: Uint8Array,
  at: number,
  from: number,
): Generator<void, string | undefined> {
  const producerId = batchProducerId(bytes, at)
  if (isControlBatch(bytes, at)) {
    const marker = readEndTxnMarker(bytes, at)
    if (marker !== undefined && producerId >= 0)
      shard.transactionEnded(producerId, !marker.isAborted, batchLastOffset(bytes, at))
    return undefined
  }
  const plain = decompressBatch(bytes, at, world.codecs)
  if (plain instanceof CompressionError) return plain.message
  const writer = isTransactionalBatch(bytes, at) ? producerId : -1
  const cursor = new RecordCursor(plain, 0)
  while (cursor.next()) {
    const { offset, timestamp: timestampMs, key, value } = cursor.record()
    // A record without a key has no meaning here.
    if (offset < from || key === null) continue
    try {
      shard.apply({ offset, timestampMs, producerId: writer, key, value })
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      return `the record at offset ${offset}: ${error.message}`
    }
    yield
  }
  return cursor.problem
}
