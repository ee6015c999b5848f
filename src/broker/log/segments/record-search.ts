/** Searches the records of a segment. Each batch is a job for the world's lanes, because it may hold millions of records. */

import { batchBytes, batchLastOffset } from '../../../protocol/record-batch.ts'
import { recordsInSteps } from '../../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../../protocol/records.ts'
import { CompressionError } from '../../../world/codecs.ts'
import type { DiskError } from '../../../world/disk.ts'
import type { Job, JobCodecs } from '../../../world/lanes.ts'
import type { Steps } from '../../../world/steps.ts'
import type { World } from '../../../world/world.ts'
import { scanSegment } from './batch-chain.ts'
import type { Segment } from './segment.ts'

export type Searcher = Pick<World, 'lanes' | 'codecs'>

export interface RecordSearch {
  readonly world: Searcher
  /** Whether to examine the batch at `at`. */
  wants(bytes: Uint8Array, at: number): boolean
  /** Returns whether the search goes on. If the records cannot be decompressed, the cursor stops at once with a problem. */
  examine(cursor: RecordCursor, bytes: Uint8Array, at: number): Steps<boolean>
}

/** Searches the batches that hold or follow `offset`. */
export function searchRecords(
  segment: Segment,
  offset: number,
  search: RecordSearch,
  done: (error: DiskError | undefined) => void,
): void {
  const { lanes } = search.world
  let waiting: { readonly job: Job<boolean>; readonly nextOffset: number } | undefined
  const visit = (bytes: Uint8Array, at: number): boolean => {
    if (batchLastOffset(bytes, at) < offset || !search.wants(bytes, at)) return true
    // All searches count as one owner, so that a request for many partitions gets no more time than a producer.
    const job = lanes.start(lanes, batchBytes(bytes, at), (codecs) => examine(codecs, search, bytes, at))
    if (job.outcome === undefined) waiting = { job, nextOffset: batchLastOffset(bytes, at) + 1 }
    return job.outcome?.result === true
  }
  scanSegment({ segment, from: segment.positionOf(offset).from, codecs: search.world.codecs }, visit, (error) => {
    if (waiting === undefined) return done(error)
    const { job, nextOffset } = waiting
    // The search goes on by offset and not by position, because the segment may be truncated meanwhile.
    job.onDone = (goesOn) => (goesOn ? searchRecords(segment, nextOffset, search, done) : done(undefined))
  })
}

function* examine(codecs: JobCodecs, search: RecordSearch, bytes: Uint8Array, at: number): Steps<boolean> {
  const records = yield* recordsInSteps(bytes, at, codecs)
  const cursor = new RecordCursor(bytes, at, records instanceof CompressionError ? undefined : records?.bytes)
  return yield* search.examine(cursor, bytes, at)
}
