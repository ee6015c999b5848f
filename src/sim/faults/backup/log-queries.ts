/**
 * Reads and searches a log on the spare machine. The offsets, sizes and times are at the boundaries of its batches, where the
 * requests of clients rarely fall.
 */

import type { PartitionLog } from '../../../broker/log/partition-log.ts'
import type { LogRead } from '../../../broker/log/segments/log-read.ts'
import type { BatchSearch, StoredBatches } from '../../../broker/log/segments/stored-batches.ts'
import type { TimestampedOffset } from '../../../broker/log/segments/time-search.ts'
import { type BatchHeader, readBatchHeader } from '../../../protocol/record-batch.ts'
import { BufferPool } from '../../../world/buffer-pool.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import type { Chooser } from '../../draws/chooser.ts'

/** A query and its result. */
export type LogQuery =
  | { readonly kind: 'read'; readonly read: LogRead; readonly bytes: Uint8Array }
  /** `bytes` is undefined if the log has declined to stream the batches. */
  | { readonly kind: 'stream'; readonly search: BatchSearch; readonly bytes: Uint8Array | undefined }
  | { readonly kind: 'time'; readonly timestamp: number | 'max'; readonly found: TimestampedOffset | undefined }

/** `batches` are those in the log's files. The log start may be moved first. @throws {DiskError} */
export function queryLog(
  world: World,
  log: PartitionLog,
  batches: readonly Uint8Array[],
  choose: Chooser,
): Promise<LogQuery[]> {
  if (choose.oneIn('deletes', 2)) log.moveStart(choose.between('start', log.startOffset, log.endOffset), 'keep')
  const headers = batches.map((bytes) => readBatchHeader(bytes, 0))
  const live = headers.filter(({ lastOffset }) => lastOffset >= log.startOffset)
  const maxTime = search(world, log, 'max')
  if (live.length === 0) return Promise.all([maxTime])
  const buffers = new BufferPool({ idleBytesMax: 65_536, poisons: () => true })
  return Promise.all([
    maxTime,
    ...choose.several('times', 2, 2, (each) =>
      search(world, log, Math.max(0, each.pick('batch', headers).maxTimestamp + each.between('beside', -1, 1))),
    ),
    ...choose.several('reads', 6, 6, (each) =>
      read(world, log, {
        ...drawRange(each, log, live),
        atLeastOne: each.oneIn('at-least-one', 2),
        skipsEmptyBatches: each.oneIn('skips', 2),
        ...(each.oneIn('is-pooled', 2) && { buffers }),
      }),
    ),
    ...choose.several('streams', 2, 2, (each) => {
      const { offset, upTo, maxBytes: bytesMax } = drawRange(each, log, live)
      return stream(world, log, { offset, upTo, bytesMin: each.pick('min', [1, 1, bytesMax]), bytesMax, buffers })
    }),
  ])
}

/** Batches that compaction has emptied are rare, so half of the ranges begin at one if there is any. */
function drawRange(choose: Chooser, { startOffset, endOffset }: PartitionLog, headers: readonly BatchHeader[]) {
  const emptied = headers.filter(({ recordCount }) => recordCount === 0)
  const first = choose.pick('first', emptied.length > 0 && choose.oneIn('is-emptied', 2) ? emptied : headers)
  const span = headers.slice(headers.indexOf(first)).slice(0, choose.upTo('batches', 4))
  const { lastOffset } = choose.pick('last', span)
  const bytes = span.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  const offset = Math.max(
    startOffset,
    choose.pick('offset', [first.baseOffset - 1, first.baseOffset, first.lastOffset]),
  )
  return {
    offset,
    upTo: choose.pick('up-to', [lastOffset, lastOffset + 1, endOffset, endOffset]),
    maxBytes: choose.pick('bytes', [1, bytes - 1, bytes, bytes, 65_536]),
  }
}

function read({ promises }: World, log: PartitionLog, asked: LogRead): Promise<LogQuery> {
  return promised(promises, (done) =>
    log.read(asked, (error, bytes) => done(error, { kind: 'read', read: asked, bytes })),
  )
}

async function stream({ promises }: World, log: PartitionLog, asked: BatchSearch): Promise<LogQuery> {
  const found = await promised<StoredBatches | undefined>(promises, (done) =>
    log.findBatches(asked, (each) => done(undefined, each)),
  )
  if (found === undefined) return { kind: 'stream', search: asked, bytes: undefined }
  const bytes = new Uint8Array(found.length)
  return promised(promises, (done) =>
    found.read(0, bytes, (error) => done(error, { kind: 'stream', search: asked, bytes })),
  )
}

async function search({ promises }: World, log: PartitionLog, timestamp: number | 'max'): Promise<LogQuery> {
  const found = await promised<TimestampedOffset | undefined>(promises, (done) =>
    timestamp === 'max' ? log.offsetOfMaxTimestamp(done) : log.offsetForTimestamp(timestamp, done),
  )
  return { kind: 'time', timestamp, found }
}
