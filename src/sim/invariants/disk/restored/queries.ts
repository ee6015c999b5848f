/** Compares the results of reads and searches with those of a plain walk through the log's files. */

import type { LogRead } from '../../../../broker/log/segments/log-read.ts'
import type { BatchSearch } from '../../../../broker/log/segments/stored-batches.ts'
import { areSameBytes } from '../../../../protocol/bytes.ts'
import { type Batch, bytesOf, firstBatchFrom } from '../../../facts/batch.ts'
import type { DiskSegment } from '../../../facts/log-files.ts'
import type { QueriedLog } from '../../../faults/backup/log-restorer.ts'
import { checkEach, type Outcome } from '../../invariant.ts'

export function checkQueries(log: Omit<QueriedLog, 'disk'>, segments: readonly DiskSegment[]): Outcome {
  const { queries, startOffset, hasReadFailed } = log
  return checkEach(queries, (query) => {
    if (query.kind === 'time') {
      const actual = query.found
      const expected = recordAt(segments, startOffset, query.timestamp)
      const isSame = actual?.offset === expected?.offset && actual?.timestamp === expected?.timestamp
      if (isSame) return true
      return `a search from ${startOffset} for the time ${query.timestamp} finds ${actual?.offset}, not ${expected?.offset}`
    }
    if (query.kind === 'stream') return hasReadFailed ? undefined : checkStream(segments, query.search, query.bytes)
    const expected = batchesOf(segments, query.read)
    if (query.bytes.length === bytesOf(expected) && isPrefix(query.bytes, expected)) return true
    return mismatch(query.read, query.bytes, expected)
  })
}

function recordAt(segments: readonly DiskSegment[], startOffset: number, time: number | 'max') {
  const all = segments.flatMap(({ batches }) => batches.flatMap(({ records }) => records))
  const live = all.filter(({ offset }) => offset >= startOffset)
  const least = time === 'max' ? live.reduce((max, { timestamp }) => Math.max(max, timestamp), 0) : time
  return live.find(({ timestamp }) => timestamp >= least)
}

function batchesOf(segments: readonly DiskSegment[], read: LogRead): readonly Batch[] {
  const { offset, upTo, maxBytes, atLeastOne, skipsEmptyBatches } = read
  const rest = segments
    .map(({ batches }) => batches.slice(firstBatchFrom(batches, offset)))
    .find(({ length }) => length > 0)
  let bytes = 0
  const found = (rest ?? []).filter(({ header }, at) => {
    bytes += header.sizeBytes
    return header.lastOffset < upTo && (bytes <= maxBytes || (atLeastOne && at === 0))
  })
  if (!skipsEmptyBatches || found.length === 0 || found.some(hasRecords)) return found
  const later = batchesOf(segments, { ...read, offset: found.at(-1)!.header.lastOffset + 1 })
  return later.length > 0 ? later : found
}

/** A stream may end at any index entry, but must not be declined if the whole rest of its segment is wanted. */
function checkStream(segments: readonly DiskSegment[], search: BatchSearch, bytes: Uint8Array | undefined): Outcome {
  const { offset, upTo, bytesMin, bytesMax } = search
  const read = { offset, upTo, maxBytes: bytesMax, atLeastOne: false }
  const at = segments.findLastIndex(({ baseOffset }) => baseOffset <= offset)
  const allowed = batchesOf(segments.slice(at, at + 1), read)
  if (bytes !== undefined) {
    const sent = batchesOf(segments, { ...read, maxBytes: bytes.length })
    if (bytes.length >= bytesMin && isPrefix(bytes, allowed) && sent.some(hasRecords)) return true
    return mismatch(read, bytes, allowed)
  }
  const isWhole = allowed.at(-1) === segments[at]!.batches.at(-1) && upTo >= (segments[at + 1]?.baseOffset ?? Infinity)
  return !(isWhole && bytesOf(allowed) >= bytesMin && hasRecords(allowed[0]!)) || mismatch(read, bytes, allowed)
}

/** Whether the bytes are the first of these batches, each of them whole. */
function isPrefix(bytes: Uint8Array, batches: readonly Batch[]): boolean {
  let at = 0
  for (const batch of batches) {
    if (!areSameBytes(batch.bytes, bytes.subarray(at, at + batch.bytes.length))) break
    at += batch.bytes.length
  }
  return at === bytes.length
}

function hasRecords({ header }: Batch): boolean {
  return header.recordCount > 0
}

function mismatch({ offset, upTo, maxBytes }: LogRead, bytes: Uint8Array | undefined, expected: readonly Batch[]) {
  const offsets = expected.map(({ header }) => header.baseOffset)
  return `a read of at most ${maxBytes} bytes in [${offset}, ${upTo}) returns ${bytes?.length ?? 0} bytes, which are not the batches at [${offsets.join(', ')}]`
}
